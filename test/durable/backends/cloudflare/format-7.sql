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
insert into sluice_run values (1, 'Chat', 'c', 1, 'null', 1798484717490, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1798484717649, null, '["Close"]', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', null, 0, 6, 'Closing', 0, 'c/zqkufmdn', 0, null);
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
insert into sluice_step values (1, 1, 0, 'Listen', 'null', 1798484717490, 1);
insert into sluice_step values (2, 1, 1, 'Answer', '"one"', 1798484717609, 1);
insert into sluice_step values (3, 1, 2, 'Listen', 'null', 1798484717629, 1);
insert into sluice_step values (4, 1, 3, 'Answer', '"two"', 1798484717633, 1);
insert into sluice_step values (5, 1, 4, 'Listen', 'null', 1798484717637, 1);
insert into sluice_step values (6, 1, 5, 'Answer', '"three."', 1798484717641, 1);
insert into sluice_step values (7, 1, 6, 'Closing', 'null', 1798484717644, 1);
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
CREATE TABLE sluice_cell (
    run integer not null,
    name text not null,
    seq integer not null,
    value text,
    unique (run, name, seq)
  ) strict;
insert into sluice_cell values (1, 'lines', -1, '[]');
insert into sluice_cell values (1, 'moving signals', 0, '{"seq":0,"signals":[{"n":1}]}');
insert into sluice_cell values (1, 'lines', 1, '["one                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                         "]');
insert into sluice_cell values (1, 'moving signals', 2, '{"seq":2,"signals":[{"n":2}]}');
insert into sluice_cell values (1, 'moving signals', 4, '{"seq":4,"signals":[{"n":3}]}');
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
insert into sluice_message values (1, 1, 'one', 'signal', 'Say', '"one"', 1798484717488, 1, null, null);
insert into sluice_message values (2, 1, 'two', 'signal', 'Say', '"two"', 1798484717589, 1, null, null);
insert into sluice_message values (3, 1, 'three.', 'signal', 'Say', '"three."', 1798484717618, 1, null, null);
CREATE TABLE sluice_note (
    name text primary key,
    text text not null
  ) strict, without rowid;
insert into sluice_note values ('added compensations of Chat', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('handlers of Chat', '{"Listen":"{\"kind\":\"wait\",\"signals\":[\"Say\"],\"policies\":[]}","Answer":"{\"kind\":\"task\",\"policies\":[]}","Closing":"{\"kind\":\"wait\",\"signals\":[\"Close\"],\"policies\":[]}"}');
insert into sluice_note values ('oldest format that may write', '7');
insert into sluice_note values ('payload limit of Chat', '1048576');
insert into sluice_note values ('version 1 of Chat', '{"name":"Chat","version":1,"start":"Listen","places":{"Listen":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Answer"],"redacted":false},"Answer":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Closing","Listen"],"redacted":false},"Closing":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Closed"],"redacted":false},"Closed":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Say":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false},"Close":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"lines":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"string"}}},"redacted":false}},"streamed":{"Token":{"redacted":false}},"tags":{},"failure":null}');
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
insert into sluice_append values (1, 'lines', 3, 1504, 0, '7793817f-e014-42ef-8018-7a60af74e020', '["two                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                         "]');
insert into sluice_append values (1, 'lines', 5, 3007, 0, 'e1d60d02-144d-4c33-bc96-bc46b214eb91', '["three.                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                      "]');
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
insert into sluice_batch values (1, 0, 0, 2, 1, '[]', '[[0,"Token","one"],[0,true]]');
insert into sluice_batch values (1, 2, 0, 4, 3, '[]', '[[2,"Token","two"],[2,true]]');
insert into sluice_batch values (1, 4, 0, 6, 5, '[]', '[[4,"Token","three."],[4,true]]');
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
