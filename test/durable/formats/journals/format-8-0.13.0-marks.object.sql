CREATE TABLE sluice_journal (version integer not null, epoch integer not null) strict;
insert into sluice_journal values (8, 0);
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
insert into sluice_run values (1, 'Mark', 'Content', 1, '"Content"', 1799426026678, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799426026757, 1801154026756, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1801154026756},"tries":{"1":{"count":1,"since":1799426026755,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Content', 0, 'Content/bib6mduu', 0, null);
insert into sluice_run values (2, 'Mark', 'Value', 1, '"Value"', 1799426026681, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799426026759, 1801154026759, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1801154026759},"tries":{"1":{"count":1,"since":1799426026759,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Value', 0, 'Value/cbxgg8u8', 0, null);
insert into sluice_run values (3, 'Mark', 'Named', 1, '"Named"', 1799426026681, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799426026760, 1801154026760, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1801154026760},"tries":{"1":{"count":1,"since":1799426026760,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Named', 0, 'Named/onpgayhm', 0, null);
insert into sluice_run values (4, 'Mark', 'Equal', 1, '"Equal"', 1799426026682, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799426026760, 1801154026760, '[]', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1801154026760},"tries":{"1":{"count":1,"since":1799426026760,"failed":0,"error":"string"}},"layers":{"retry":1}}', null, 0, 1, 'Equal', 0, 'Equal/hqiier1q', 0, null);
insert into sluice_run values (5, 'Mark', 'child-rows', 1, '"Child"', 1799426026682, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799426026766, null, '["child-rows/qqim6ie0/1/1"]', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', null, 0, 1, 'Child', 0, 'child-rows/qqim6ie0', 0, null);
insert into sluice_run values (6, 'Mark', 'child-aab', 1, '"Child"', 1799426026682, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799426026768, null, '["child-aab/yjpt323d/1/1"]', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', null, 0, 1, 'Child', 0, 'child-aab/yjpt323d', 0, null);
insert into sluice_run values (7, 'Mark', 'child-abab', 1, '"Child"', 1799426026682, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799426026768, null, '["child-abab/btxg0gbk/1/1"]', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', null, 0, 1, 'Child', 0, 'child-abab/btxg0gbk', 0, null);
insert into sluice_run values (8, 'Mark', 'child-aabc', 1, '"Child"', 1799426026682, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799426026769, null, '["child-aabc/q4a3d2bp/1/1"]', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', null, 0, 1, 'Child', 0, 'child-aabc/q4a3d2bp', 0, null);
insert into sluice_run values (9, 'Batch', 'child-rows/qqim6ie0/1/1', 1, '"rows"', 1799426026761, null, null, 5, '{}', null, 0, 0, 3, null, 'blocked', 1799426026782, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', 'state ''Pay'' has failed: refused', 0, 0, 'Pay', 0, 'child-rows/qqim6ie0/1/1', 0, null);
insert into sluice_run values (10, 'Batch', 'child-aab/yjpt323d/1/1', 1, '"aab"', 1799426026761, null, null, 6, '{}', null, 0, 0, 3, null, 'blocked', 1799426026785, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', 'state ''Pay'' has failed: refused', 0, 0, 'Pay', 0, 'child-aab/yjpt323d/1/1', 0, null);
insert into sluice_run values (11, 'Batch', 'child-abab/btxg0gbk/1/1', 1, '"abab"', 1799426026762, null, null, 7, '{}', null, 0, 0, 3, null, 'blocked', 1799426026786, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', 'state ''Pay'' has failed: refused', 0, 0, 'Pay', 0, 'child-abab/btxg0gbk/1/1', 0, null);
insert into sluice_run values (12, 'Batch', 'child-aabc/q4a3d2bp/1/1', 1, '"aabc"', 1799426026762, null, null, 8, '{}', null, 0, 0, 3, null, 'blocked', 1799426026787, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', 'state ''Pay'' has failed: refused', 0, 0, 'Pay', 0, 'child-aabc/q4a3d2bp/1/1', 0, null);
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
    version integer not null, is_old integer not null default 1,
    unique (run, seq)
  ) strict;
insert into sluice_step values (1, 1, 0, 'Plan', '"Content"', 1799426026678, 1, 0);
insert into sluice_step values (2, 2, 0, 'Plan', '"Value"', 1799426026681, 1, 0);
insert into sluice_step values (3, 3, 0, 'Plan', '"Named"', 1799426026681, 1, 0);
insert into sluice_step values (4, 4, 0, 'Plan', '"Equal"', 1799426026682, 1, 0);
insert into sluice_step values (5, 5, 0, 'Plan', '"Child"', 1799426026682, 1, 0);
insert into sluice_step values (6, 6, 0, 'Plan', '"Child"', 1799426026682, 1, 0);
insert into sluice_step values (7, 7, 0, 'Plan', '"Child"', 1799426026682, 1, 0);
insert into sluice_step values (8, 8, 0, 'Plan', '"Child"', 1799426026682, 1, 0);
insert into sluice_step values (9, 1, 1, 'Content', 'null', 1799426026724, 1, 0);
insert into sluice_step values (10, 2, 1, 'Value', 'null', 1799426026727, 1, 0);
insert into sluice_step values (11, 3, 1, 'Named', 'null', 1799426026728, 1, 0);
insert into sluice_step values (12, 4, 1, 'Equal', 'null', 1799426026728, 1, 0);
insert into sluice_step values (13, 5, 1, 'Child', 'null', 1799426026729, 1, 0);
insert into sluice_step values (14, 6, 1, 'Child', 'null', 1799426026730, 1, 0);
insert into sluice_step values (15, 7, 1, 'Child', 'null', 1799426026730, 1, 0);
insert into sluice_step values (16, 8, 1, 'Child', 'null', 1799426026730, 1, 0);
insert into sluice_step values (17, 9, 0, 'Pay', '"rows"', 1799426026761, 1, 0);
insert into sluice_step values (18, 10, 0, 'Pay', '"aab"', 1799426026761, 1, 0);
insert into sluice_step values (19, 11, 0, 'Pay', '"abab"', 1799426026762, 1, 0);
insert into sluice_step values (20, 12, 0, 'Pay', '"aabc"', 1799426026762, 1, 0);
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
insert into sluice_part values (1, 1, -1500000000, 'Content', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"id\":1,\"note\":\"old\"}",0,["object",{"id":1,"note":"old"}]]]}', 0, null);
insert into sluice_part values (2, 1, -1500000000, 'Value', 'list', '', '{"version":1,"isComplete":true,"items":[1]}', 0, null);
insert into sluice_part values (3, 1, -1500000000, 'Named', 'list', '', '{"version":1,"isComplete":true,"items":[["row-1",0,["object",{"id":1,"note":"old"}],true]]}', 0, null);
insert into sluice_part values (4, 1, -1500000000, 'Equal', 'list', '', '{"version":1,"isComplete":true,"items":[50,["50~2",1,50]]}', 0, null);
insert into sluice_part values (5, 1, 0, 'Child', 'run', 'child-rows/qqim6ie0/1/1', '"Batch"', 1, null);
insert into sluice_part values (6, 1, 0, 'Child', 'run', 'child-aab/yjpt323d/1/1', '"Batch"', 1, null);
insert into sluice_part values (7, 1, 0, 'Child', 'run', 'child-abab/btxg0gbk/1/1', '"Batch"', 1, null);
insert into sluice_part values (8, 1, 0, 'Child', 'run', 'child-aabc/q4a3d2bp/1/1', '"Batch"', 1, null);
insert into sluice_part values (9, 0, -1500000000, 'Pay', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"id\":1,\"note\":\"old\"}",0,["object",{"id":1,"note":"old"}]]]}', 0, null);
insert into sluice_part values (10, 0, -1500000000, 'Pay', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"owners\":{}}",0,["object",{"owners":["Set",["a"]]}]],["{\"owners\":{}}~2",1,["object",{"owners":["Set",["a"]]}]],["{\"owners\":{}}~3",2,["object",{"owners":["Set",["b"]]}]]]}', 0, null);
insert into sluice_part values (11, 0, -1500000000, 'Pay', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"owners\":{}}",0,["object",{"owners":["Set",["a"]]}]],["{\"owners\":{}}~2",1,["object",{"owners":["Set",["b"]]}]],["{\"owners\":{}}~3",2,["object",{"owners":["Set",["a"]]}]],["{\"owners\":{}}~4",3,["object",{"owners":["Set",["b"]]}]]]}', 0, null);
insert into sluice_part values (12, 0, -1500000000, 'Pay', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"owners\":{}}",0,["object",{"owners":["Set",["a"]]}]],["{\"owners\":{}}~2",1,["object",{"owners":["Set",["a"]]}]],["{\"owners\":{}}~3",2,["object",{"owners":["Set",["b"]]}]],["{\"owners\":{}}~4",3,["object",{"owners":["Set",["c"]]}]]]}', 0, null);
CREATE TABLE sluice_cell (
    run integer not null,
    name text not null,
    seq integer not null,
    value text,
    unique (run, name, seq)
  ) strict;
insert into sluice_cell values (1, 'last join', 1, '[1,1,1,"all",1799426026749,[1,0,0,0],[[0,0,4,2]]]');
insert into sluice_cell values (2, 'last join', 1, '[2,1,1,"all",1799426026759,[1,0,0,0],[[0,0,0,0]]]');
insert into sluice_cell values (3, 'last join', 1, '[3,1,1,"all",1799426026759,[1,0,0,0],[["row-1",0,0,0]]]');
insert into sluice_cell values (4, 'last join', 1, '[4,1,1,"all",1799426026760,[2,0,0,0],[[0,0,0,0],[1,0,0,0]]]');
insert into sluice_cell values (9, 'last join', 0, '[9,0,1,"all",1799426026770,[1,0,0,0],[[0,0,0,3]]]');
insert into sluice_cell values (10, 'last join', 0, '[10,0,1,"all",1799426026784,[3,0,0,0],[[0,0,0,0],[1,0,0,0],[2,0,0,1]]]');
insert into sluice_cell values (11, 'last join', 0, '[11,0,1,"all",1799426026785,[4,0,0,0],[[0,0,0,1],[1,0,1,0],[2,0,1,0],[3,0,1,0]]]');
insert into sluice_cell values (12, 'last join', 0, '[12,0,1,"all",1799426026786,[4,0,0,0],[[0,0,0,0],[1,0,0,0],[2,0,0,1],[3,0,1,0]]]');
CREATE TABLE sluice_message (
    n integer primary key autoincrement,
    run integer not null,
    id text,
    kind text not null,
    name text not null,
    payload text not null,
    at real not null,
    taken integer not null
  , start text, address text, sent_by text) strict;
CREATE TABLE sluice_note (
    name text primary key,
    text text not null
  ) strict, without rowid;
insert into sluice_note values ('added compensations of Batch', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Courier', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Mark', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('handlers of Batch', '{"Pay":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[]}"}');
insert into sluice_note values ('handlers of Courier', '{"Book":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Drive\"],\"unfinished\":true,\"undo\":true}]}","Drive":"{\"kind\":\"wait\",\"signals\":[\"Arrived\"],\"policies\":[]}"}');
insert into sluice_note values ('handlers of Mark', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Content":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[{\"kind\":\"retry\"}]}","Value":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[{\"kind\":\"retry\"}]}","Named":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[{\"kind\":\"retry\"}]}","Equal":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[{\"kind\":\"retry\"}]}","Child":"{\"kind\":\"call\",\"callee\":\"Batch\",\"policies\":[]}","Call":"{\"kind\":\"call\",\"callee\":\"Courier\",\"policies\":[]}","Hold":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Approve\"],\"unfinished\":true,\"undo\":true}]}","Approve":"{\"kind\":\"wait\",\"signals\":[\"Approval\"],\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('oldest format that may write', '8');
insert into sluice_note values ('payload limit of Batch', '1048576');
insert into sluice_note values ('payload limit of Courier', '1048576');
insert into sluice_note values ('payload limit of Mark', '1048576');
insert into sluice_note values ('version 1 of Batch', '{"name":"Batch","version":1,"start":"Pay","durable":true,"places":{"Pay":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}');
insert into sluice_note values ('version 1 of Courier', '{"name":"Courier","version":1,"start":"Book","durable":true,"places":{"Book":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Drive"],"redacted":false},"Drive":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Arrived":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}');
insert into sluice_note values ('version 1 of Mark', '{"name":"Mark","version":1,"start":"Plan","durable":true,"places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Content","Value","Named","Equal","Child","Call","Hold"]}},"targets":["Call","Child","Content","Equal","Hold","Named","Value"],"redacted":false},"Content":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Value":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Named":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Equal":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Child":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Call":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Hold":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Approve"],"redacted":false},"Approve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Approval":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}');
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
CREATE INDEX sluice_run_old on sluice_run (workflow, status, since)
    where status = 'done' or status = 'undone' or status = 'failed' or status = 'cancelled';
CREATE INDEX sluice_run_began on sluice_run (workflow, queue, began) where began is not null;
CREATE INDEX sluice_run_arriving on sluice_run (workflow, queue, wake_at)
    where queue is not null and is_first = 0 and wake_at is not null;
CREATE TRIGGER sluice_cell_written before insert on sluice_cell
    begin delete from sluice_append where run = new.run and name = new.name and seq = new.seq; end;
CREATE UNIQUE INDEX sluice_message_address on sluice_message (address) where address is not null;
