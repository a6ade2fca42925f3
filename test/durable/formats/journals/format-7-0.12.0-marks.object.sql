CREATE TABLE sluice_journal (version integer not null, epoch integer not null) strict;
insert into sluice_journal values (7, 0);
CREATE TABLE sluice_run (
    n integer primary key autoincrement,
    workflow text not null,
    id text not null,
    version integer not null,
    input text not null,
    started_at real not null,
    deadline real,
    compensation_timeout real,
    caller integer,
    tags text not null,
    queue text,
    is_first integer not null default 0,
    is_awaited integer not null default 0,
    priority integer not null,
    trace text,
    status text not null,
    since real not null,
    wake_at real,
    waits_for text not null,
    notes text,
    reason text,
    held integer not null,
    seq integer not null,
    place text not null,
    recoveries integer not null, origin text, latest integer not null default 0, began real,
    unique (workflow, id)
  ) strict;
insert into sluice_run values (1, 'Mark', 'Content', 1, '"Content"', 1799086922258, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086922438, 1800814922437, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814922437},"tries":{"1":{"count":1,"since":1799086922433,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Content', 0, 'Content/zggz8cqt', 0, null);
insert into sluice_run values (2, 'Mark', 'Value', 1, '"Value"', 1799086922266, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086922440, 1800814922440, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814922440},"tries":{"1":{"count":1,"since":1799086922440,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Value', 0, 'Value/gs4sx46l', 0, null);
insert into sluice_run values (3, 'Mark', 'Named', 1, '"Named"', 1799086922266, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086922441, 1800814922441, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814922441},"tries":{"1":{"count":1,"since":1799086922440,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Named', 0, 'Named/avkmlewr', 0, null);
insert into sluice_run values (4, 'Mark', 'Equal', 1, '"Equal"', 1799086922266, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086922446, 1800814922445, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814922445},"tries":{"1":{"count":1,"since":1799086922445,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Equal', 0, 'Equal/gqda2xq3', 0, null);
insert into sluice_run values (5, 'Mark', 'child-rows', 1, '"Child"', 1799086922266, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086922455, 1800814922454, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814922454},"tries":{"1":{"count":1,"since":1799086922454,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Child', 0, 'child-rows/hhkkjo75', 0, null);
insert into sluice_run values (6, 'Mark', 'child-aab', 1, '"Child"', 1799086922266, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086922462, 1800814922461, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814922461},"tries":{"1":{"count":1,"since":1799086922461,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Child', 0, 'child-aab/qmrsskk8', 0, null);
insert into sluice_run values (7, 'Mark', 'child-abab', 1, '"Child"', 1799086922267, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086922463, 1800814922463, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814922463},"tries":{"1":{"count":1,"since":1799086922463,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Child', 0, 'child-abab/nn4rdy8o', 0, null);
insert into sluice_run values (8, 'Mark', 'child-aabc', 1, '"Child"', 1799086922267, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086922466, 1800814922466, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814922466},"tries":{"1":{"count":1,"since":1799086922465,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Child', 0, 'child-aabc/qgy9m3m9', 0, null);
insert into sluice_run values (9, 'Mark', 'failed', 1, '"Hold"', 1799086922267, null, null, null, '{}', null, 0, 0, 3, null, 'failed', 1799086922518, null, '[]', null, '[{"_tag":"Fail","error":"refused"}]', 0, 3, 'Ship', 0, 'failed/4yvm6m9o', 0, null);
insert into sluice_run values (10, 'Mark', 'retried', 1, '"Hold"', 1799086922268, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086922592, null, '["Approval"]', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', null, 0, 5, 'Approve', 0, 'retried/zkrdygva', 0, null);
insert into sluice_run values (11, 'Mark', 'terminated', 1, '"Call"', 1799086922268, null, null, null, '{}', null, 0, 0, 3, null, 'cancelled', 1799086922576, null, '[]', null, '[{"_tag":"Interrupt","fiberId":null}]', 0, 1, 'Call', 0, 'terminated/gar0a8fi', 0, null);
insert into sluice_run values (12, 'Courier', 'terminated/gar0a8fi/1/1', 1, 'null', 1799086922468, null, null, 11, '{}', null, 0, 0, 3, null, 'cancelled', 1799086922598, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"endedWithCaller":true}', '[{"_tag":"Interrupt","fiberId":null}]', 0, 1, 'Drive', 0, 'terminated/gar0a8fi/1/1', 0, null);
CREATE TABLE sluice_tag (
    name text not null,
    value text not null,
    run integer not null,
    primary key (name, value, run)
  ) strict, without rowid;
CREATE TABLE sluice_step (
    n integer primary key,
    run integer not null,
    seq integer not null,
    place text not null,
    payload text not null,
    at real not null,
    version integer not null,
    unique (run, seq)
  ) strict;
insert into sluice_step values (1, 1, 0, 'Plan', '"Content"', 1799086922258, 1);
insert into sluice_step values (2, 2, 0, 'Plan', '"Value"', 1799086922266, 1);
insert into sluice_step values (3, 3, 0, 'Plan', '"Named"', 1799086922266, 1);
insert into sluice_step values (4, 4, 0, 'Plan', '"Equal"', 1799086922266, 1);
insert into sluice_step values (5, 5, 0, 'Plan', '"Child"', 1799086922266, 1);
insert into sluice_step values (6, 6, 0, 'Plan', '"Child"', 1799086922266, 1);
insert into sluice_step values (7, 7, 0, 'Plan', '"Child"', 1799086922267, 1);
insert into sluice_step values (8, 8, 0, 'Plan', '"Child"', 1799086922267, 1);
insert into sluice_step values (9, 9, 0, 'Plan', '"Hold"', 1799086922267, 1);
insert into sluice_step values (10, 10, 0, 'Plan', '"Hold"', 1799086922268, 1);
insert into sluice_step values (11, 11, 0, 'Plan', '"Call"', 1799086922268, 1);
insert into sluice_step values (12, 1, 1, 'Content', 'null', 1799086922351, 1);
insert into sluice_step values (13, 2, 1, 'Value', 'null', 1799086922357, 1);
insert into sluice_step values (14, 3, 1, 'Named', 'null', 1799086922358, 1);
insert into sluice_step values (15, 4, 1, 'Equal', 'null', 1799086922358, 1);
insert into sluice_step values (16, 5, 1, 'Child', 'null', 1799086922359, 1);
insert into sluice_step values (17, 6, 1, 'Child', 'null', 1799086922359, 1);
insert into sluice_step values (18, 7, 1, 'Child', 'null', 1799086922359, 1);
insert into sluice_step values (19, 8, 1, 'Child', 'null', 1799086922359, 1);
insert into sluice_step values (20, 9, 1, 'Hold', 'null', 1799086922366, 1);
insert into sluice_step values (21, 10, 1, 'Hold', 'null', 1799086922367, 1);
insert into sluice_step values (22, 11, 1, 'Call', 'null', 1799086922367, 1);
insert into sluice_step values (23, 9, 2, 'Approve', 'null', 1799086922419, 1);
insert into sluice_step values (24, 10, 2, 'Approve', 'null', 1799086922420, 1);
insert into sluice_step values (25, 9, 3, 'Ship', 'null', 1799086922467, 1);
insert into sluice_step values (26, 10, 3, 'Ship', 'null', 1799086922468, 1);
insert into sluice_step values (27, 12, 0, 'Book', 'null', 1799086922468, 1);
insert into sluice_step values (28, 12, 1, 'Drive', 'null', 1799086922490, 1);
insert into sluice_step values (29, 10, 4, 'Hold', 'null', 1799086922546, 1);
insert into sluice_step values (30, 10, 5, 'Approve', 'null', 1799086922585, 1);
CREATE TABLE sluice_part (
    run integer not null,
    seq integer not null,
    n integer not null,
    state text not null,
    kind text not null,
    name text not null,
    value text not null,
    undo integer not null, life text,
    unique (run, seq, n)
  ) strict;
insert into sluice_part values (11, 1, 0, 'Call', 'run', 'terminated/gar0a8fi/1/1', '"Courier"', 1, null);
insert into sluice_part values (5, 1, 0, 'Child', 'over', '', '{"parts":[],"from":1,"cause":"[]","lives":{"":[1],"/continued":[1]}}', 0, null);
insert into sluice_part values (6, 1, 0, 'Child', 'over', '', '{"parts":[],"from":1,"cause":"[]","lives":{"":[1],"/continued":[1]}}', 0, null);
insert into sluice_part values (7, 1, 0, 'Child', 'over', '', '{"parts":[],"from":1,"cause":"[]","lives":{"":[1],"/continued":[1]}}', 0, null);
insert into sluice_part values (8, 1, 0, 'Child', 'over', '', '{"parts":[],"from":1,"cause":"[]","lives":{"":[1],"/continued":[1]}}', 0, null);
insert into sluice_part values (12, 0, 0, 'Book', 'target', 'Drive', 'null', 1, null);
insert into sluice_part values (9, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{}}', 0, null);
insert into sluice_part values (10, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{}}', 0, null);
insert into sluice_part values (10, 4, 0, 'Hold', 'target', 'Approve', 'null', 1, null);
CREATE TABLE sluice_cell (
    run integer not null,
    name text not null,
    seq integer not null,
    value text,
    unique (run, name, seq)
  ) strict;
insert into sluice_cell values (1, '', 1, '{"keys/use/1/count":1,"keys/use/1/item.{\"id\":1,\"note\":\"old\"}":2259632747433310}');
insert into sluice_cell values (2, '', 1, '{"keys/use/1/count":1,"keys/use/1/value.1":3397012025681866}');
insert into sluice_cell values (3, '', 1, '{"keys/use/1/count":1,"keys/use/1/named.row-1":2259632747433310,"keys/use/1/sample [\"row-1\",[\"object\",{\"id\":1}]]":0}');
insert into sluice_cell values (4, '', 1, '{"keys/use/1/count":2,"keys/use/1/value.50":2564940630300964,"keys/use/1/equal.50":2}');
insert into sluice_cell values (5, '', 1, '{"keys/use/1/callee [\"item\",\"0fd1vxv0kprua3\",\"content\",\"{\\\"id\\\":1,\\\"note\\\":\\\"old\\\"}\"]":2259632747433310,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":2660858016653610,"keys/use/1/callee [\"input\",\"child-rows/hhkkjo75/1/1\",2660858016653610]":1,"keys/use/1/callee [\"visit\",\"child-rows/hhkkjo75/1/1\",\"Pay/20w1sh5enl/0\"]":0}');
insert into sluice_cell values (6, '', 1, '{"keys/use/1/callee [\"item\",\"0bsdhfk06her04\",\"content\",\"{\\\"owners\\\":{}}\"]":2241531084443633,"keys/use/1/callee [\"item\",\"0bsdhfk06her04\",\"content\",\"{\\\"owners\\\":{}}~2\"]":2241531084443633,"keys/use/1/callee [\"item\",\"0bsdhfk06her04\",\"content\",\"{\\\"owners\\\":{}}~3\"]":1294421890436403,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":1924627033857353,"keys/use/1/callee [\"input\",\"child-aab/qmrsskk8/1/1\",1924627033857353]":1,"keys/use/1/callee [\"visit\",\"child-aab/qmrsskk8/1/1\",\"Pay/v3g1chd0fp/0\"]":0}');
insert into sluice_cell values (7, '', 1, '{"keys/use/1/callee [\"item\",\"1eokv5r03wfd49\",\"content\",\"{\\\"owners\\\":{}}\"]":2241531084443633,"keys/use/1/callee [\"item\",\"1eokv5r03wfd49\",\"content\",\"{\\\"owners\\\":{}}~2\"]":1294421890436403,"keys/use/1/callee [\"item\",\"1eokv5r03wfd49\",\"content\",\"{\\\"owners\\\":{}}~3\"]":2241531084443633,"keys/use/1/callee [\"item\",\"1eokv5r03wfd49\",\"content\",\"{\\\"owners\\\":{}}~4\"]":1294421890436403,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":396212591373671,"keys/use/1/callee [\"input\",\"child-abab/nn4rdy8o/1/1\",396212591373671]":1,"keys/use/1/callee [\"visit\",\"child-abab/nn4rdy8o/1/1\",\"Pay/5xo109c7u4/0\"]":0}');
insert into sluice_cell values (8, '', 1, '{"keys/use/1/callee [\"item\",\"1hc848909eie5q\",\"content\",\"{\\\"owners\\\":{}}\"]":2241531084443633,"keys/use/1/callee [\"item\",\"1hc848909eie5q\",\"content\",\"{\\\"owners\\\":{}}~2\"]":2241531084443633,"keys/use/1/callee [\"item\",\"1hc848909eie5q\",\"content\",\"{\\\"owners\\\":{}}~3\"]":1294421890436403,"keys/use/1/callee [\"item\",\"1hc848909eie5q\",\"content\",\"{\\\"owners\\\":{}}~4\"]":2908643538471325,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":1353114913038435,"keys/use/1/callee [\"input\",\"child-aabc/qgy9m3m9/1/1\",1353114913038435]":1,"keys/use/1/callee [\"visit\",\"child-aabc/qgy9m3m9/1/1\",\"Pay/rfj17d38ya/0\"]":0}');
insert into sluice_cell values (1, 'last join', 1, '[1,1,1,"all",1799086922430,[1,0,0,0],[[0,0,1,1]]]');
insert into sluice_cell values (2, 'last join', 1, '[2,1,1,"all",1799086922439,[1,0,0,0],[[0,0,0,0]]]');
insert into sluice_cell values (3, 'last join', 1, '[3,1,1,"all",1799086922440,[1,0,0,0],[["row-1",0,0,0]]]');
insert into sluice_cell values (4, 'last join', 1, '[4,1,1,"all",1799086922441,[2,0,0,0],[[0,0,0,4],[1,0,4,0]]]');
insert into sluice_cell values (9, 'moving signals', 2, '{"seq":2,"signals":[{"n":1}]}');
insert into sluice_cell values (10, 'moving signals', 2, '{"seq":2,"signals":[{"n":2}]}');
insert into sluice_cell values (9, '', 3, '{"keys/unused":3}');
insert into sluice_cell values (10, '', 3, '{"keys/recorded":3,"keys/4/0":1}');
insert into sluice_cell values (10, 'moving signals', 3, null);
insert into sluice_cell values (10, 'earlier visits', 3, '{"origin":"retried/zkrdygva","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"retried","origin":"retried/zkrdygva","seq":1,"undone":[""],"once":{"hasGaps":true}}},{"place":"Approve","payload":"null","version":1,"work":{"id":"retried","origin":"retried/zkrdygva","seq":2,"signal":"taken","once":{"hasGaps":true}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"retried","origin":"retried/zkrdygva","seq":3,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}');
insert into sluice_cell values (10, 'left visit', 3, '[10,3,"moved"]');
insert into sluice_cell values (10, 'signals behind', 3, '{"2":true}');
insert into sluice_cell values (10, '', 4, '{"keys/recorded":3,"keys/4/0":2}');
CREATE TABLE sluice_message (
    n integer primary key autoincrement,
    run integer not null,
    id text,
    kind text not null,
    name text not null,
    payload text not null,
    at real not null,
    taken integer not null
  , start text, address text) strict;
insert into sluice_message values (1, 9, 'mail', 'signal', 'Approval', 'null', 1799086922274, 1, null, null);
insert into sluice_message values (2, 10, 'mail', 'signal', 'Approval', 'null', 1799086922275, 1, null, null);
insert into sluice_message values (3, 11, null, 'terminate', '', 'null', 1799086922533, 1, null, null);
insert into sluice_message values (4, 12, null, 'terminate', 'caller', 'null', 1799086922575, 1, null, null);
CREATE TABLE sluice_note (
    name text primary key,
    text text not null
  ) strict, without rowid;
insert into sluice_note values ('added compensations of Courier', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Mark', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('handlers of Courier', '{"Book":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Drive\"],\"unfinished\":false}]}","Drive":"{\"kind\":\"wait\",\"signals\":[\"Arrived\"],\"policies\":[]}"}');
insert into sluice_note values ('handlers of Mark', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Content":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[{\"kind\":\"retry\"}]}","Value":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[{\"kind\":\"retry\"}]}","Named":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[{\"kind\":\"retry\"}]}","Equal":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[{\"kind\":\"retry\"}]}","Child":"{\"kind\":\"call\",\"callee\":\"Batch\",\"policies\":[{\"kind\":\"retry\"}]}","Call":"{\"kind\":\"call\",\"callee\":\"Courier\",\"policies\":[{\"kind\":\"retry\"}]}","Hold":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Approve\"],\"unfinished\":false}]}","Approve":"{\"kind\":\"wait\",\"signals\":[\"Approval\"],\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('oldest format that may write', '7');
insert into sluice_note values ('payload limit of Courier', '1048576');
insert into sluice_note values ('payload limit of Mark', '1048576');
insert into sluice_note values ('version 1 of Courier', '{"name":"Courier","version":1,"start":"Book","places":{"Book":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Drive"],"redacted":false},"Drive":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Arrived":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}');
insert into sluice_note values ('version 1 of Mark', '{"name":"Mark","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Content","Value","Named","Equal","Child","Call","Hold"]}},"targets":["Call","Child","Content","Equal","Hold","Named","Value"],"redacted":false},"Content":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Value":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Named":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Equal":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Child":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Call":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Hold":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Approve"],"redacted":false},"Approve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Approval":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}');
CREATE TABLE sluice_owner (epoch integer not null) strict;
insert into sluice_owner values (0);
CREATE TABLE sluice_append (
    run integer not null,
    name text not null,
    seq integer not null,
    n integer not null,
    piece integer not null,
    stamp text not null,
    items text not null,
    unique (run, name, seq, n, piece)
  ) strict;
CREATE TABLE sluice_batch (
    run integer not null,
    n integer not null,
    piece integer not null,
    next integer not null,
    seq integer not null,
    open text not null,
    entries text not null,
    unique (run, n, piece)
  ) strict;
CREATE INDEX sluice_run_due on sluice_run (workflow, version, priority, wake_at) where wake_at is not null;
CREATE INDEX sluice_run_held on sluice_run (held) where held = 1;
CREATE INDEX sluice_run_status on sluice_run (workflow, status);
CREATE INDEX sluice_run_place on sluice_run (workflow, status, place) where held = 0;
CREATE INDEX sluice_run_queue on sluice_run (workflow, queue, is_first, status) where queue is not null;
CREATE INDEX sluice_message_inbox on sluice_message (run, taken);
CREATE UNIQUE INDEX sluice_message_id on sluice_message (run, id) where id is not null;
CREATE TRIGGER sluice_owner_knows before update of epoch on sluice_journal
    when new.epoch <> (select epoch from sluice_owner)
    begin select raise(abort, 'A newer release works on the runs of this file'); end;
CREATE INDEX sluice_run_old on sluice_run (workflow, status, since)
    where status = 'done' or status = 'undone' or status = 'failed' or status = 'cancelled';
CREATE INDEX sluice_run_began on sluice_run (workflow, queue, began) where began is not null;
CREATE INDEX sluice_run_arriving on sluice_run (workflow, queue, wake_at)
    where queue is not null and is_first = 0 and wake_at is not null;
CREATE TRIGGER sluice_cell_written before insert on sluice_cell
    begin delete from sluice_append where run = new.run and name = new.name and seq = new.seq; end;
CREATE UNIQUE INDEX sluice_message_address on sluice_message (address) where address is not null;
