CREATE TABLE sluice_journal (version integer not null, epoch integer not null) strict;
insert into sluice_journal values (6, 0);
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
insert into sluice_run values (1, 'Order', 'waiting', 1, '{"item":"lamp"}', 1798277921828, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1798277924262, 4951877924262, '["Decision","Tip","Total"]', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"0":4951877924262},"tries":{},"durations":["wait"]}', null, 0, 2, 'Decide', 0, 'waiting/0w19ikar', 0, null);
insert into sluice_run values (2, 'Order', 'done', 1, '{"item":"desk"}', 1798277922054, null, null, null, '{}', null, 0, 0, 3, null, 'done', 1798277924334, null, '[]', null, null, 0, 2, 'Accepted', 0, 'done/9loxyy27', 0, null);
insert into sluice_run values (3, 'Trip', 'first', 1, '"ada"', 1798277922115, null, null, null, '{"customer":"\"ada\""}', '["\"ada\""]', 1, 0, 3, null, 'waiting', 1798277922236, null, '["Decision"]', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', null, 0, 1, 'Decide', 0, 'first/zs6zc1r2', 0, null);
insert into sluice_run values (4, 'Payment', 'first/zs6zc1r2/0/1', 1, '"ada"', 1798277922130, null, null, 3, '{}', null, 0, 0, 3, null, 'done', 1798277922204, null, '[]', null, null, 0, 1, 'Paid', 0, 'first/zs6zc1r2/0/1', 0, null);
insert into sluice_run values (5, 'Trip', 'second', 1, '"ada"', 1798277922180, null, null, null, '{"customer":"\"ada\""}', '["\"ada\""]', 0, 0, 3, null, 'queued', 1798277922194, null, '[]', null, null, 0, 0, 'Pay', 0, 'second/yx59zbuj', 0, null);
CREATE TABLE sluice_tag (
    name text not null,
    value text not null,
    run integer not null,
    primary key (name, value, run)
  ) strict, without rowid;
insert into sluice_tag values ('customer', '"ada"', 3);
insert into sluice_tag values ('customer', '"ada"', 5);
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
insert into sluice_step values (1, 1, 0, 'Charge', '{"item":"lamp"}', 1798277921828, 1);
insert into sluice_step values (2, 2, 0, 'Charge', '{"item":"desk"}', 1798277922054, 1);
insert into sluice_step values (3, 1, 1, 'Decide', '0', 1798277922089, 1);
insert into sluice_step values (4, 3, 0, 'Pay', '"ada"', 1798277922115, 1);
insert into sluice_step values (5, 4, 0, 'Charge', '"ada"', 1798277922130, 1);
insert into sluice_step values (6, 2, 1, 'Decide', '0', 1798277922144, 1);
insert into sluice_step values (7, 5, 0, 'Pay', '"ada"', 1798277922180, 1);
insert into sluice_step values (8, 4, 1, 'Paid', '"ok"', 1798277922204, 1);
insert into sluice_step values (9, 3, 1, 'Decide', 'null', 1798277922232, 1);
insert into sluice_step values (10, 1, 2, 'Decide', '5', 1798277924261, 1);
insert into sluice_step values (11, 2, 2, 'Accepted', '0', 1798277924334, 1);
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
insert into sluice_part values (1, 0, 0, 'Charge', 'target', 'Decide', '0', 1, null);
insert into sluice_part values (3, 0, 0, 'Pay', 'run', 'first/zs6zc1r2/0/1', '"Payment"', 1, null);
insert into sluice_part values (2, 0, 0, 'Charge', 'target', 'Decide', '0', 1, null);
insert into sluice_part values (4, 0, 0, 'Charge', 'target', 'Paid', '"ok"', 1, null);
CREATE TABLE sluice_cell (
    run integer not null,
    name text not null,
    seq integer not null,
    value text,
    unique (run, name, seq)
  ) strict;
CREATE TABLE sluice_message (
    n integer primary key autoincrement,
    run integer not null,
    id text,
    kind text not null,
    name text not null,
    payload text not null,
    at real not null,
    taken integer not null
  ) strict;
insert into sluice_message values (1, 3, null, 'ended', 'first/zs6zc1r2/0/1', 'null', 1798277922204, 1);
insert into sluice_message values (2, 1, null, 'signal', 'Tip', '5', 1798277924217, 1);
insert into sluice_message values (3, 2, null, 'signal', 'Decision', 'true', 1798277924302, 1);
CREATE TABLE sluice_note (
    name text primary key,
    text text not null
  ) strict, without rowid;
insert into sluice_note values ('handlers of Job', '{"Work":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Order', '{"Charge":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Decide\"],\"unfinished\":false}]}","Decide":"{\"kind\":\"wait\",\"signals\":[\"Decision\",\"Tip\",\"Total\"],\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":3153600000000},\"policies\":[]}"}');
insert into sluice_note values ('handlers of Payment', '{"Charge":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Paid\"],\"unfinished\":false}]}"}');
insert into sluice_note values ('handlers of Trip', '{"Pay":"{\"kind\":\"call\",\"callee\":\"Payment\",\"policies\":[]}","Decide":"{\"kind\":\"wait\",\"signals\":[\"Decision\"],\"policies\":[]}"}');
insert into sluice_note values ('limits of Trip', '{"tags":["customer"],"concurrency":1}');
insert into sluice_note values ('oldest format that may write', '1');
insert into sluice_note values ('payload limit of Job', '1048576');
insert into sluice_note values ('payload limit of Order', '1048576');
insert into sluice_note values ('payload limit of Payment', '1048576');
insert into sluice_note values ('payload limit of Trip', '1048576');
insert into sluice_note values ('queues of Trip', 'present');
insert into sluice_note values ('version 1 of Job', '{"name":"Job","version":1,"start":"Work","places":{"Work":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"$ref":"#/$defs/RejectedEncoded"}}}');
insert into sluice_note values ('version 1 of Order', '{"name":"Order","version":1,"start":"Charge","places":{"Charge":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"item":{"type":"string"}},"required":["item"],"additionalProperties":true}},"targets":["Decide"],"redacted":false},"Decide":{"schema":{"definitions":{},"schema":{"anyOf":[{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]}},"targets":["Accepted","Decide","Refused"],"redacted":false},"Accepted":{"schema":{"definitions":{},"schema":{"anyOf":[{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]}},"targets":[],"redacted":false},"Refused":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Decision":{"schema":{"definitions":{},"schema":{"type":"boolean"}}},"Tip":{"schema":{"definitions":{},"schema":{"anyOf":[{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]}}},"Total":{"schema":{"definitions":{},"schema":{"type":"null"}},"reply":{"redacted":false}}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}');
insert into sluice_note values ('version 1 of Payment', '{"name":"Payment","version":1,"start":"Charge","places":{"Charge":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Paid"],"redacted":false},"Paid":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}');
insert into sluice_note values ('version 1 of Trip', '{"name":"Trip","version":1,"start":"Pay","places":{"Pay":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Decide"],"redacted":false},"Decide":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Booked","Refused"],"redacted":false},"Booked":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false},"Refused":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Decision":{"schema":{"definitions":{},"schema":{"type":"boolean"}}}},"cells":{},"tags":{"customer":{"schema":{"definitions":{},"schema":{"type":"string"}}}},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}');
CREATE TABLE sluice_owner (epoch integer not null) strict;
insert into sluice_owner values (0);
CREATE TABLE sluice_receipt (
      at integer not null, id text not null, answer text not null, primary key (at, id)
    ) strict, without rowid;
insert into sluice_receipt values (1798277924221, '4e3e810d-5db1-4b5a-b46c-59caa6daff15', '{"value":{"_tag":"Sent","message":{"n":2,"run":1,"kind":"signal","name":"Tip","payload":"","at":1798277924217}}}');
insert into sluice_receipt values (1798277924304, '19065b98-2201-4407-80ff-098638689fff', '{"value":{"_tag":"Sent","message":{"n":3,"run":2,"kind":"signal","name":"Decision","payload":"","at":1798277924302}}}');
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
