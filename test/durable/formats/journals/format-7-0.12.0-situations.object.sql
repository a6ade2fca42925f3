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
insert into sluice_run values (1, 'Doubted', 'Doubted', 1, 'null', 1799086929790, null, null, null, '{}', null, 0, 0, 3, null, 'blocked', 1799086929932, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{}}', 'state ''Pay'' is about to get a new idempotency key, but its work in step 1 of run ''Doubted'' had another payload or input and was not undone. Check what has taken effect, then call `Durable.retry` with `from`. To skip the work, choose the next state. To keep the key, choose this state with the earlier payload. To get a new key, choose this state with the current payload', 0, 4, 'Pay', 0, 'Doubted/ja0ildlk', 0, null);
insert into sluice_run values (2, 'Undecided', 'Undecided', 1, 'null', 1799086929943, null, null, null, '{}', null, 0, 0, 3, null, 'blocked', 1799086930000, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{}}', 'state ''Pay'' is about to get a new idempotency key, but its work in step 1 of run ''Undecided'' had another payload or input and was not undone. Check what has taken effect, then call `Durable.retry` with `from`. To skip the work, choose the next state. To keep the key, choose this state with the earlier payload. To get a new key, choose this state with the current payload', 0, 4, 'Pay', 0, 'Undecided/k2y043vt', 0, null);
insert into sluice_run values (3, 'Confirmed', 'Confirmed', 1, 'null', 1799086930004, null, null, null, '{}', null, 0, 0, 3, null, 'running', 1799086930068, 1799086930068, '[]', null, null, 0, 5, 'Pay', 0, 'Confirmed/f0zi5nsr', 0, null);
insert into sluice_run values (4, 'Reread', 'Reread', 1, 'null', 1799086930070, null, null, null, '{}', null, 0, 0, 3, null, 'failed', 1799086930149, null, '[]', null, '[{"_tag":"Fail","error":"refused"}]', 0, 2, 'Ship', 0, 'Reread/khr6pg2o', 0, null);
insert into sluice_run values (5, 'Ordered', 'Ordered', 1, 'null', 1799086930155, null, null, null, '{}', null, 0, 0, 3, null, 'undoing', 1799086930178, 1799086930178, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"isOrdered":true}', '[{"_tag":"Fail","error":"refused"}]', 0, 2, 'Ship', 0, 'Ordered/efsklqp4', 0, null);
insert into sluice_run values (6, 'Forked', 'Forked', 1, 'null', 1799086930179, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086930204, null, '["Go"]', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', null, 0, 2, 'Ship', 0, 'Forked/yr2shd7n', 0, null);
insert into sluice_run values (7, 'Forked', 'Forked-fork', 1, 'null', 1799086930215, null, null, null, '{}', null, 0, 0, 3, null, 'done', 1799086930228, null, '[]', null, null, 0, 1, 'Done', 0, 'Forked-fork/qmor1zgo', 0, null);
insert into sluice_run values (8, 'Empty', 'Empty', 1, 'null', 1799086930269, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086930281, null, '["Go"]', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', null, 0, 2, 'Ship', 0, 'Empty/97a98sp6', 0, null);
insert into sluice_run values (9, 'Cancelled', 'Cancelled', 1, 'null', 1799086930288, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086930382, 1800814930382, '[]', '{"attempt":1,"begun":1,"parts":2,"over":{},"limits":{"-1":1800814930382},"tries":{"1":{"count":1,"since":1799086930381,"failed":0,"error":"string"}},"layers":{"retry":1},"began":1799086930299}', null, 0, 0, 'Call', 0, 'Cancelled/8tls8t7p', 0, null);
insert into sluice_run values (10, 'CancelledChild', 'Cancelled/8tls8t7p/0/1.a', 1, 'null', 1799086930314, null, null, 9, '{}', null, 0, 0, 3, null, 'cancelled', 1799086930356, null, '[]', null, '[{"_tag":"Interrupt","fiberId":null}]', 0, 2, 'Ship', 0, 'Cancelled/8tls8t7p/0/1.a', 0, null);
insert into sluice_run values (12, 'Stuck', 'Stuck', 1, 'null', 1799086930387, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086930414, 1799086930447, '["Stuck/qhs7cpkn/0/1"]', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"began":1799086930398}', null, 0, 0, 'Call', 0, 'Stuck/qhs7cpkn', 0, null);
insert into sluice_run values (13, 'StuckChild', 'Stuck/qhs7cpkn/0/1', 1, 'null', 1799086930409, null, null, 12, '{}', null, 0, 0, 3, null, 'failed', 1799086930447, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"wasCancelled":true}', '[{"_tag":"Fail","error":{"_tag":"CompensationFailed","workflow":"StuckChild","runId":"Stuck/qhs7cpkn/0/1","cause":[{"_tag":"Interrupt","fiberId":null}],"failures":[{"workflow":"StuckChild","state":"Reserve","target":"Pay","payload":1,"cause":[{"_tag":"Fail","error":"release is down"}]}],"untried":[]}}]', 0, 2, 'Ship', 0, 'Stuck/qhs7cpkn/0/1', 0, null);
insert into sluice_run values (14, 'Resolved', 'Resolved', 1, 'null', 1799086930459, null, null, null, '{}', null, 0, 0, 3, null, 'failed', 1799086930541, null, '[]', null, '[{"_tag":"Fail","error":"hotel is down"}]', 0, 0, 'Call', 0, 'Resolved/5o23q6c1', 0, null);
insert into sluice_run values (15, 'ResolvedChild', 'Resolved/5o23q6c1/0/1', 1, 'null', 1799086930473, null, null, 14, '{}', null, 0, 0, 3, null, 'undone', 1799086930530, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"isOrdered":true}', '[{"_tag":"Fail","error":"Refunded by hand"}]', 0, 1, 'Pay', 0, 'Resolved/5o23q6c1/0/1', 0, null);
insert into sluice_run values (17, 'Partly', 'Partly', 1, 'null', 1799086930547, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086930582, 1800814930582, '[]', '{"attempt":1,"begun":1,"parts":3,"over":{},"limits":{"-1":1800814930582},"tries":{"1":{"count":1,"since":1799086930582,"failed":0,"error":"string"}},"layers":{"retry":1},"began":1799086930550}', null, 0, 0, 'Call', 0, 'Partly/4mobbckx', 0, null);
insert into sluice_run values (18, 'ReplacedChild', 'Replaced/hu5f2d80/0/1', 1, 'null', 1799086930590, null, null, null, '{}', null, 0, 0, 3, null, 'failed', 1799086930613, null, '[]', null, '[{"_tag":"Fail","error":"refused"}]', 0, 2, 'Ship', 0, 'Replaced/hu5f2d80/0/1', 0, null);
insert into sluice_run values (19, 'ReplacedChild', 'Replaced/hu5f2d80/0/2', 1, 'null', 1799086930621, null, null, null, '{}', null, 0, 0, 3, null, 'failed', 1799086930646, null, '[]', null, '[{"_tag":"Fail","error":"refused"}]', 0, 2, 'Ship', 0, 'Replaced/hu5f2d80/0/2', 0, null);
insert into sluice_run values (20, 'Retried', 'Retried', 1, 'null', 1799086930651, null, null, null, '{}', null, 0, 0, 3, null, 'waiting', 1799086930706, 1800814930706, '[]', '{"attempt":1,"begun":1,"parts":2,"over":{},"limits":{"-1":1800814930706},"tries":{"1":{"count":1,"since":1799086930706,"failed":0,"error":"string"}},"layers":{"retry":1},"began":1799086930665}', null, 0, 0, 'Call', 0, 'Retried/7byxdrzl', 0, null);
insert into sluice_run values (21, 'RetriedChild', 'Retried/7byxdrzl/0/1', 1, 'null', 1799086930669, null, null, 20, '{}', null, 0, 0, 3, null, 'done', 1799086930737, null, '[]', null, null, 0, 5, 'Done', 0, 'Retried/7byxdrzl/0/1', 0, null);
insert into sluice_run values (23, 'Refused', 'Refused', 1, 'null', 1799086930743, null, null, null, '{}', null, 0, 0, 3, null, 'failed', 1799086930779, null, '[]', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"firstCall":{"life":1,"signal":9}}', '[{"_tag":"Fail","error":"refused"}]', 0, 0, 'Open', 0, 'Refused/8zp9jush', 0, null);
insert into sluice_run values (24, 'Started', 'Started', 1, '{"customer":"c-1","day":1}', 1799086930791, null, null, null, '{}', null, 0, 0, 3, null, 'running', 1799086930791, 1799086930791, '[]', null, null, 0, 0, 'Send', 0, 'Started/ftu8jz9l', 0, null);
insert into sluice_run values (25, 'Limited', 'Limited', 1, 'null', 1799086930792, null, null, null, '{"team":"\"blue\""}', null, 0, 0, 3, null, 'waiting', 1799086930810, null, '["Close"]', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', null, 0, 1, 'Serve', 0, 'Limited/w26by95m', 0, null);
insert into sluice_run values (26, 'Overdue', 'Overdue', 1, 'null', 1799086930820, null, null, null, '{}', null, 0, 0, 3, null, 'running', 1799086930820, null, '[]', null, null, 1, 0, 'Reserve', 0, 'Overdue/26rh59t7', 0, null);
insert into sluice_run values (27, 'Lost', 'Lost', 1, 'null', 1799086934938, null, null, null, '{}', null, 0, 0, 3, null, 'running', 1799086934938, null, '[]', null, null, 1, 0, 'Reserve', 0, 'Lost/jsz2bx1h', 0, null);
CREATE TABLE sluice_tag (
    name text not null,
    value text not null,
    run integer not null,
    primary key (name, value, run)
  ) strict, without rowid;
insert into sluice_tag values ('team', '"blue"', 25);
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
insert into sluice_step values (1, 1, 0, 'Reserve', 'null', 1799086929790, 1);
insert into sluice_step values (2, 1, 1, 'Pay', '1', 1799086929846, 1);
insert into sluice_step values (3, 1, 2, 'Ship', 'null', 1799086929858, 1);
insert into sluice_step values (4, 1, 3, 'Reserve', 'null', 1799086929919, 1);
insert into sluice_step values (5, 1, 4, 'Pay', '2', 1799086929926, 1);
insert into sluice_step values (6, 2, 0, 'Reserve', 'null', 1799086929943, 1);
insert into sluice_step values (7, 2, 1, 'Pay', '1', 1799086929957, 1);
insert into sluice_step values (8, 2, 2, 'Ship', 'null', 1799086929965, 1);
insert into sluice_step values (9, 2, 3, 'Reserve', 'null', 1799086929990, 1);
insert into sluice_step values (10, 2, 4, 'Pay', '2', 1799086929996, 1);
insert into sluice_step values (11, 3, 0, 'Reserve', 'null', 1799086930004, 1);
insert into sluice_step values (12, 3, 1, 'Pay', '1', 1799086930018, 1);
insert into sluice_step values (13, 3, 2, 'Ship', 'null', 1799086930021, 1);
insert into sluice_step values (14, 3, 3, 'Reserve', 'null', 1799086930044, 1);
insert into sluice_step values (15, 3, 4, 'Pay', '2', 1799086930054, 1);
insert into sluice_step values (16, 3, 5, 'Pay', '2', 1799086930068, 1);
insert into sluice_step values (17, 4, 0, 'Reserve', 'null', 1799086930070, 1);
insert into sluice_step values (18, 4, 1, 'Pay', '1', 1799086930082, 1);
insert into sluice_step values (19, 4, 2, 'Ship', 'null', 1799086930124, 1);
insert into sluice_step values (20, 5, 0, 'Reserve', 'null', 1799086930155, 1);
insert into sluice_step values (21, 5, 1, 'Pay', '1', 1799086930162, 1);
insert into sluice_step values (22, 5, 2, 'Ship', 'null', 1799086930165, 1);
insert into sluice_step values (23, 6, 0, 'Reserve', 'null', 1799086930179, 1);
insert into sluice_step values (24, 6, 1, 'Pay', '1', 1799086930191, 1);
insert into sluice_step values (25, 6, 2, 'Ship', 'null', 1799086930197, 1);
insert into sluice_step values (26, 7, 0, 'Ship', 'null', 1799086930215, 1);
insert into sluice_step values (27, 7, 1, 'Done', 'null', 1799086930228, 1);
insert into sluice_step values (28, 8, 0, 'Reserve', 'null', 1799086930269, 1);
insert into sluice_step values (29, 8, 1, 'Pay', '1', 1799086930274, 1);
insert into sluice_step values (30, 8, 2, 'Ship', 'null', 1799086930278, 1);
insert into sluice_step values (31, 9, 0, 'Call', 'null', 1799086930288, 1);
insert into sluice_step values (32, 10, 0, 'Reserve', 'null', 1799086930314, 1);
insert into sluice_step values (33, 10, 1, 'Pay', '1', 1799086930318, 1);
insert into sluice_step values (34, 10, 2, 'Ship', 'null', 1799086930322, 1);
insert into sluice_step values (35, 12, 0, 'Call', 'null', 1799086930387, 1);
insert into sluice_step values (36, 13, 0, 'Reserve', 'null', 1799086930409, 1);
insert into sluice_step values (37, 13, 1, 'Pay', '1', 1799086930414, 1);
insert into sluice_step values (38, 13, 2, 'Ship', 'null', 1799086930417, 1);
insert into sluice_step values (39, 14, 0, 'Call', 'null', 1799086930459, 1);
insert into sluice_step values (40, 15, 0, 'Reserve', 'null', 1799086930473, 1);
insert into sluice_step values (41, 15, 1, 'Pay', '1', 1799086930475, 1);
insert into sluice_step values (42, 17, 0, 'Call', 'null', 1799086930547, 1);
insert into sluice_step values (43, 18, 0, 'Reserve', 'null', 1799086930590, 1);
insert into sluice_step values (44, 18, 1, 'Pay', '1', 1799086930599, 1);
insert into sluice_step values (45, 18, 2, 'Ship', 'null', 1799086930603, 1);
insert into sluice_step values (46, 19, 0, 'Reserve', 'null', 1799086930621, 1);
insert into sluice_step values (47, 19, 1, 'Pay', '1', 1799086930625, 1);
insert into sluice_step values (48, 19, 2, 'Ship', 'null', 1799086930629, 1);
insert into sluice_step values (49, 20, 0, 'Call', 'null', 1799086930651, 1);
insert into sluice_step values (50, 21, 0, 'Reserve', 'null', 1799086930669, 1);
insert into sluice_step values (51, 21, 1, 'Pay', '1', 1799086930673, 1);
insert into sluice_step values (52, 21, 2, 'Reserve', 'null', 1799086930717, 1);
insert into sluice_step values (53, 21, 3, 'Pay', '1', 1799086930730, 1);
insert into sluice_step values (54, 21, 4, 'Ship', 'null', 1799086930733, 1);
insert into sluice_step values (55, 21, 5, 'Done', 'null', 1799086930737, 1);
insert into sluice_step values (56, 23, 0, 'Open', 'null', 1799086930743, 1);
insert into sluice_step values (57, 24, 0, 'Send', '{"customer":"c-1","day":1}', 1799086930791, 1);
insert into sluice_step values (58, 25, 0, 'Open', 'null', 1799086930792, 1);
insert into sluice_step values (59, 25, 1, 'Serve', 'null', 1799086930803, 1);
insert into sluice_step values (60, 26, 0, 'Reserve', 'null', 1799086930820, 1);
insert into sluice_step values (61, 26, 1, 'Pay', '1', 1799086930826, 1);
insert into sluice_step values (62, 27, 0, 'Reserve', 'null', 1799086934938, 1);
insert into sluice_step values (63, 27, 1, 'Pay', '1', 1799086934947, 1);
insert into sluice_step values (64, 27, 2, 'Ship', 'null', 1799086934953, 1);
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
insert into sluice_part values (1, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{}}', 0, null);
insert into sluice_part values (1, 3, 0, 'Reserve', 'target', 'Pay', '2', 1, null);
insert into sluice_part values (2, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{}}', 0, null);
insert into sluice_part values (2, 3, 0, 'Reserve', 'target', 'Pay', '2', 1, null);
insert into sluice_part values (3, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{}}', 0, null);
insert into sluice_part values (3, 3, 0, 'Reserve', 'target', 'Pay', '2', 1, null);
insert into sluice_part values (4, 1, 1, 'Pay', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"down\"}]","lives":{".b":[1]}}', 0, null);
insert into sluice_part values (4, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""],"1":[".b",".c"]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{}}', 0, null);
insert into sluice_part values (5, 0, 0, 'Reserve', 'target', 'Pay', '1', 1, null);
insert into sluice_part values (6, 0, 0, 'Reserve', 'target', 'Pay', '1', 1, null);
insert into sluice_part values (8, 0, 0, 'Reserve', 'target', 'Pay', '1', 1, null);
insert into sluice_part values (9, 0, -1, 'Call', 'called', 'Cancelled/8tls8t7p/0/1.a', '{"index":0,"item":"a"}', 0, null);
insert into sluice_part values (10, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', 0, null);
insert into sluice_part values (9, 0, 2, 'Call', 'over', '', '{"parts":[],"from":0,"stoppedAt":1799086930374,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{".a":[1],"/continued.a":[1]}}', 0, null);
insert into sluice_part values (12, 0, 0, 'Call', 'run', 'Stuck/qhs7cpkn/0/1', '"StuckChild"', 1, null);
insert into sluice_part values (13, 0, 0, 'Reserve', 'target', 'Pay', '1', 1, null);
insert into sluice_part values (13, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', 0, null);
insert into sluice_part values (14, 0, 2, 'Call', 'over', '', '{"parts":[0],"from":0,"stoppedAt":1799086930507,"cause":"[{\"_tag\":\"Fail\",\"error\":\"hotel is down\"}]","lives":{"":[1],"/continued":[1]}}', 0, null);
insert into sluice_part values (17, 0, 2, 'Call', 'over', '', '{"parts":[],"from":0,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1],"/continued":[1]}}', 0, null);
insert into sluice_part values (18, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{}}', 0, null);
insert into sluice_part values (19, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{}}', 0, null);
insert into sluice_part values (21, 1, 0, 'Pay', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"pay 1 is down\"}]","lives":{}}', 0, null);
insert into sluice_part values (20, 0, 2, 'Call', 'over', '', '{"parts":[],"from":0,"stoppedAt":1799086930699,"cause":"[{\"_tag\":\"Fail\",\"error\":\"pay 1 is down\"}]","lives":{"":[1],"/continued":[1]}}', 0, null);
insert into sluice_part values (21, 2, 0, 'Reserve', 'target', 'Pay', '1', 1, null);
insert into sluice_part values (26, 0, 0, 'Reserve', 'target', 'Pay', '1', 1, null);
insert into sluice_part values (27, 0, 0, 'Reserve', 'target', 'Pay', '1', 1, null);
CREATE TABLE sluice_cell (
    run integer not null,
    name text not null,
    seq integer not null,
    value text,
    unique (run, name, seq)
  ) strict;
insert into sluice_cell values (1, '', 2, '{"keys/recorded":2,"keys/3/0":1}');
insert into sluice_cell values (1, 'earlier visits', 2, '{"origin":"Doubted/ja0ildlk","visits":[{"place":"Reserve","payload":"null","version":1,"work":{"id":"Doubted","origin":"Doubted/ja0ildlk","seq":0,"undone":[""],"once":{"hasGaps":true}}},{"place":"Pay","payload":"1","version":1,"work":{"id":"Doubted","origin":"Doubted/ja0ildlk","seq":1,"once":{"hasGaps":true}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"Doubted","origin":"Doubted/ja0ildlk","seq":2,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}');
insert into sluice_cell values (1, 'left visit', 2, '[1,2,"moved"]');
insert into sluice_cell values (1, '', 4, '{"keys/recorded":2,"keys/3/0":1,"keys/use/4/doubted":1}');
insert into sluice_cell values (2, '', 2, '{"keys/recorded":2,"keys/3/0":1}');
insert into sluice_cell values (2, 'earlier visits', 2, '{"origin":"Undecided/k2y043vt","visits":[{"place":"Reserve","payload":"null","version":1,"work":{"id":"Undecided","origin":"Undecided/k2y043vt","seq":0,"undone":[""],"once":{"hasGaps":true}}},{"place":"Pay","payload":"1","version":1,"work":{"id":"Undecided","origin":"Undecided/k2y043vt","seq":1,"once":{"hasGaps":true}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"Undecided","origin":"Undecided/k2y043vt","seq":2,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}');
insert into sluice_cell values (2, 'left visit', 2, '[2,2,"moved"]');
insert into sluice_cell values (2, '', 4, '{"keys/recorded":2,"keys/3/0":1,"keys/use/4/doubted":1}');
insert into sluice_cell values (3, '', 2, '{"keys/recorded":2,"keys/3/0":1}');
insert into sluice_cell values (3, 'earlier visits', 2, '{"origin":"Confirmed/f0zi5nsr","visits":[{"place":"Reserve","payload":"null","version":1,"work":{"id":"Confirmed","origin":"Confirmed/f0zi5nsr","seq":0,"undone":[""],"once":{"hasGaps":true}}},{"place":"Pay","payload":"1","version":1,"work":{"id":"Confirmed","origin":"Confirmed/f0zi5nsr","seq":1,"once":{"hasGaps":true}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"Confirmed","origin":"Confirmed/f0zi5nsr","seq":2,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}');
insert into sluice_cell values (3, 'left visit', 2, '[3,2,"moved"]');
insert into sluice_cell values (3, '', 4, '{"keys/recorded":4,"keys/3/0":1,"keys/use/4/doubted":1,"keys/use/5/new work":1}');
insert into sluice_cell values (3, 'left visit', 4, '[3,4,"moved",4]');
insert into sluice_cell values (4, '', 1, '{"keys/use/1/count":2,"keys/use/1/value.a":3528035814718533,"keys/use/1/reread":1,"undo/branches":3076579811671126}');
insert into sluice_cell values (4, 'last join', 1, '[4,1,2,"allSettled",1799086930119,[2,0,0,0],[[0,0,0,2],[1,0,2,3]]]');
insert into sluice_cell values (4, '', 2, '{"keys/use/1/count":2,"keys/use/1/value.a":3528035814718533,"keys/use/1/reread":1,"undo/branches":3076579811671126,"keys/unused":2}');
insert into sluice_cell values (5, '', 2, '{"keys/unused":2}');
insert into sluice_cell values (7, 'moving signals', 0, '{"seq":0,"signals":[{"n":1}]}');
insert into sluice_cell values (8, '', 1, '{"undo/branches":3076579811671126}');
insert into sluice_cell values (8, 'last join', 1, '[8,1,1,"all",1799086930277,[0,0,0,0],[]]');
insert into sluice_cell values (9, '', 0, '{"keys/use/0/count":1,"keys/use/0/value.a":3528035814718533,"keys/use/0/cancelled [\"a\",\"Cancelled/8tls8t7p/0/1.a\"]":1}');
insert into sluice_cell values (9, 'last join', 0, '[9,0,1,"allSettled",1799086930305,[0,1,0,0],[[0,1,0,68,1,"RunCancelled: Run ''Cancelled/8tls8t7p/0/1.a'' of workflow ''CancelledChild'' was cancelled"]]]');
insert into sluice_cell values (15, '', 1, '{"keys/use/1/value.flight":1890302135796913,"keys/use/1/resolved .flight":1}');
insert into sluice_cell values (15, 'last join', 1, '[15,1,1,"all",1799086930488,[1,1,0,0],[[0,0,1,4],[1,1,5,0,1,"hotel is down"]]]');
insert into sluice_cell values (17, '', 0, '{"keys/use/0/attempt":2875573762369670,"keys/use/0/call":2273113111354471,"keys/use/0/callee [\"input\",\"Partly/4mobbckx/0/1\",2273113111354471]":1,"keys/use/0/callee [\"visit\",\"Partly/4mobbckx/0/1\",\"Reserve/8wl0qsb3f8/0\"]":0,"keys/use/0/step count":2,"keys/use/0/callee [\"item\",\"19wum3a1yeox1i\",\"value\",\"a\"]":3528035814718533,"keys/use/0/callee [\"visit\",\"Partly/4mobbckx/0/1\",\"Pay/hev1hvx2ay/0\"]":1,"keys/use/0/callee [\"piece\",\"Partly/4mobbckx/0/1\",1,{\"state\":1,\"number\":1}]":1,"keys/use/0/callee [\"ended\",\"Partly/4mobbckx/0/1\",0,{\"state\":1,\"number\":1}]":1,"keys/use/0/callee [\"ended\",\"Partly/4mobbckx/0/1\",1,{\"state\":1,\"number\":1,\"branch\":{\"name\":\"a\"}}]":1}');
insert into sluice_cell values (18, '', 2, '{"keys/unused":2}');
insert into sluice_cell values (18, 'repeated by', 2, '[18,"Replaced/hu5f2d80/0/2"]');
insert into sluice_cell values (19, 'earlier visits', -1, '{"origin":"Replaced/hu5f2d80/0/2","visits":[{"place":"Reserve","payload":"null","version":1,"work":{"id":"Replaced/hu5f2d80/0/1","origin":"Replaced/hu5f2d80/0/1","seq":0,"undone":[""],"once":{"hasGaps":true}}},{"place":"Pay","payload":"1","version":1,"work":{"id":"Replaced/hu5f2d80/0/1","origin":"Replaced/hu5f2d80/0/1","seq":1,"once":{"hasGaps":true}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"Replaced/hu5f2d80/0/1","origin":"Replaced/hu5f2d80/0/1","seq":2,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}');
insert into sluice_cell values (19, '', -1, '{"keys/0/0":1}');
insert into sluice_cell values (19, '', 0, '{"keys/0/0":2}');
insert into sluice_cell values (19, '', 1, '{"keys/0/0":3}');
insert into sluice_cell values (19, '', 2, '{"keys/0/0":3,"keys/unused":2}');
insert into sluice_cell values (21, 'earlier visits', 1, '{"origin":"Retried/7byxdrzl/0/1","visits":[{"place":"Reserve","payload":"null","version":1,"work":{"id":"Retried/7byxdrzl/0/1","origin":"Retried/7byxdrzl/0/1","seq":0,"undone":[""],"once":{"hasGaps":true}}},{"place":"Pay","payload":"1","version":1,"work":{"id":"Retried/7byxdrzl/0/1","origin":"Retried/7byxdrzl/0/1","seq":1,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}');
insert into sluice_cell values (21, '', 1, '{"keys/recorded":1,"keys/2/0":1}');
insert into sluice_cell values (21, 'left visit', 1, '[21,1,"moved"]');
insert into sluice_cell values (21, '', 2, '{"keys/recorded":1,"keys/2/0":2}');
insert into sluice_cell values (23, '', 0, '{"signal/9/used":1}');
insert into sluice_cell values (24, 'start request', -1, '"0x8h4k91sivvnw"');
insert into sluice_cell values (26, 'overdue function', 1, '[26,1,"it waits for the Promise of state ''Pay'', which was interrupted and may have to be undone"]');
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
insert into sluice_message values (1, 7, null, 'signal', 'Go', 'null', 1799086930219, 1, null, null);
insert into sluice_message values (2, 10, null, 'cancel', '', 'null', 1799086930340, 1, null, null);
insert into sluice_message values (3, 9, null, 'ended', 'Cancelled/8tls8t7p/0/1.a', 'null', 1799086930356, 0, null, null);
insert into sluice_message values (4, 13, null, 'cancel', '', 'null', 1799086930426, 1, null, null);
insert into sluice_message values (5, 12, null, 'ended', 'Stuck/qhs7cpkn/0/1', 'null', 1799086930447, 0, null, null);
insert into sluice_message values (6, 14, null, 'ended', 'Resolved/5o23q6c1/0/1', 'null', 1799086930498, 1, null, null);
insert into sluice_message values (7, 20, null, 'ended', 'Retried/7byxdrzl/0/1', 'null', 1799086930689, 0, null, null);
insert into sluice_message values (8, 20, null, 'ended', 'Retried/7byxdrzl/0/1', 'null', 1799086930737, 0, null, null);
insert into sluice_message values (9, 23, 'mail', 'withdrawn', 'Tip', 'null', 1799086930770, 1, null, null);
CREATE TABLE sluice_note (
    name text primary key,
    text text not null
  ) strict, without rowid;
insert into sluice_note values ('added compensations of Cancelled', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of CancelledChild', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Confirmed', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Doubted', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Empty', '{"all":[{"kind":"branch","name":"","state":"Pay","at":1799086930246,"isNewWork":false}],"markedSince":-1,"unstored":[{"state":"Pay","name":"","until":1799086930246,"isAll":false}]}');
insert into sluice_note values ('added compensations of Forked', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Limited', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Lost', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Ordered', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Overdue', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Partly', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Refused', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of ReplacedChild', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Reread', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Resolved', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of ResolvedChild', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Retried', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of RetriedChild', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Stuck', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of StuckChild', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('added compensations of Undecided', '{"all":[],"markedSince":-1}');
insert into sluice_note values ('handlers of Cancelled', '{"Call":"{\"kind\":\"forEach\",\"callee\":\"CancelledChild\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"allSettled\"},\"compensated\":false,\"journaled\":false,\"policies\":[{\"kind\":\"retry\"}]}"}');
insert into sluice_note values ('handlers of CancelledChild', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}');
insert into sluice_note values ('handlers of Confirmed', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Doubted', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Empty', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":true,\"journaled\":true,\"policies\":[],\"unfinishedBranches\":[]}","Ship":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}');
insert into sluice_note values ('handlers of Forked', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}');
insert into sluice_note values ('handlers of Limited', '{"Open":"{\"kind\":\"task\",\"policies\":[]}","Serve":"{\"kind\":\"wait\",\"signals\":[\"Close\"],\"policies\":[]}"}');
insert into sluice_note values ('handlers of Lost', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Ordered', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Overdue', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":false},{\"kind\":\"timeout\",\"duration\":\"computed\"},{\"kind\":\"retry\"}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Partly', '{"Call":"{\"kind\":\"call\",\"callee\":\"PartlyChild\",\"policies\":[{\"kind\":\"retry\"}]}"}');
insert into sluice_note values ('handlers of Refused', '{"Open":"{\"kind\":\"wait\",\"signals\":[\"Tip\",\"Close\"],\"policies\":[]}"}');
insert into sluice_note values ('handlers of ReplacedChild', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Reread', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"allSettled\"},\"compensated\":true,\"journaled\":true,\"policies\":[{\"kind\":\"retry\"}],\"unfinishedBranches\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Resolved', '{"Call":"{\"kind\":\"call\",\"callee\":\"ResolvedChild\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of ResolvedChild', '{"Reserve":"{\"kind\":\"task\",\"policies\":[]}","Pay":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":true,\"journaled\":true,\"policies\":[],\"unfinishedBranches\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Retried', '{"Call":"{\"kind\":\"call\",\"callee\":\"RetriedChild\",\"policies\":[{\"kind\":\"retry\"}]}"}');
insert into sluice_note values ('handlers of RetriedChild', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of Stuck', '{"Call":"{\"kind\":\"call\",\"callee\":\"StuckChild\",\"policies\":[]}"}');
insert into sluice_note values ('handlers of StuckChild', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}');
insert into sluice_note values ('handlers of Undecided', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}');
insert into sluice_note values ('limits of Limited', '{"tags":["team"],"concurrency":1}');
insert into sluice_note values ('lost visits of Lost', '["27/2"]');
insert into sluice_note values ('oldest format that may write', '7');
insert into sluice_note values ('payload limit of Cancelled', '1048576');
insert into sluice_note values ('payload limit of CancelledChild', '1048576');
insert into sluice_note values ('payload limit of Confirmed', '1048576');
insert into sluice_note values ('payload limit of Doubted', '1048576');
insert into sluice_note values ('payload limit of Empty', '1048576');
insert into sluice_note values ('payload limit of Forked', '1048576');
insert into sluice_note values ('payload limit of Limited', '1048576');
insert into sluice_note values ('payload limit of Lost', '1048576');
insert into sluice_note values ('payload limit of Ordered', '1048576');
insert into sluice_note values ('payload limit of Overdue', '1048576');
insert into sluice_note values ('payload limit of Partly', '1048576');
insert into sluice_note values ('payload limit of Refused', '1048576');
insert into sluice_note values ('payload limit of ReplacedChild', '1048576');
insert into sluice_note values ('payload limit of Reread', '1048576');
insert into sluice_note values ('payload limit of Resolved', '1048576');
insert into sluice_note values ('payload limit of ResolvedChild', '1048576');
insert into sluice_note values ('payload limit of Retried', '1048576');
insert into sluice_note values ('payload limit of RetriedChild', '1048576');
insert into sluice_note values ('payload limit of Stuck', '1048576');
insert into sluice_note values ('payload limit of StuckChild', '1048576');
insert into sluice_note values ('payload limit of Undecided', '1048576');
insert into sluice_note values ('queues of Limited', 'stale');
insert into sluice_note values ('relatives of run 20 since 1799086930651', '[{"kind":"callee","workflow":"RetriedChild","id":"Retried/7byxdrzl/0/1","seq":0}]');
insert into sluice_note values ('relatives of run 6 since 1799086930179', '[{"kind":"fork","workflow":"Forked","id":"Forked-fork","seq":2}]');
insert into sluice_note values ('rival handlers of Empty', '{"{\"Reserve\":\"{\\\"kind\\\":\\\"task\\\",\\\"policies\\\":[{\\\"kind\\\":\\\"compensate\\\",\\\"targets\\\":[\\\"Pay\\\"],\\\"unfinished\\\":false}]}\",\"Pay\":\"{\\\"kind\\\":\\\"forEach\\\",\\\"concurrency\\\":\\\"unbounded\\\",\\\"strategy\\\":{\\\"_tag\\\":\\\"all\\\"},\\\"compensated\\\":false,\\\"journaled\\\":false,\\\"policies\\\":[]}\",\"Ship\":\"{\\\"kind\\\":\\\"wait\\\",\\\"signals\\\":[\\\"Go\\\"],\\\"policies\\\":[]}\"}":1799086930246,"{\"Reserve\":\"{\\\"kind\\\":\\\"task\\\",\\\"policies\\\":[{\\\"kind\\\":\\\"compensate\\\",\\\"targets\\\":[\\\"Pay\\\"],\\\"unfinished\\\":false}]}\",\"Pay\":\"{\\\"kind\\\":\\\"forEach\\\",\\\"concurrency\\\":\\\"unbounded\\\",\\\"strategy\\\":{\\\"_tag\\\":\\\"all\\\"},\\\"compensated\\\":true,\\\"journaled\\\":true,\\\"policies\\\":[],\\\"unfinishedBranches\\\":[]}\",\"Ship\":\"{\\\"kind\\\":\\\"wait\\\",\\\"signals\\\":[\\\"Go\\\"],\\\"policies\\\":[]}\"}":1799086930271}');
insert into sluice_note values ('unwoken states of Empty', '{"states":[],"round":1}');
insert into sluice_note values ('version 1 of Cancelled', '{"name":"Cancelled","version":1,"start":"Call","places":{"Call":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of CancelledChild', '{"name":"CancelledChild","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Confirmed', '{"name":"Confirmed","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Doubted', '{"name":"Doubted","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Empty', '{"name":"Empty","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Forked', '{"name":"Forked","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Limited', '{"name":"Limited","version":1,"start":"Open","places":{"Open":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Serve"],"redacted":false},"Serve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Close":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"streamed":{"Opened":{"redacted":false}},"tags":{"team":{"schema":{"definitions":{},"schema":{"type":"string"}}}},"failure":null}');
insert into sluice_note values ('version 1 of Lost', '{"name":"Lost","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Ordered', '{"name":"Ordered","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Overdue', '{"name":"Overdue","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Partly', '{"name":"Partly","version":1,"start":"Call","places":{"Call":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Refused', '{"name":"Refused","version":1,"start":"Open","places":{"Open":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Tip":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false,"reply":{"redacted":false}},"Close":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{"type":"string"}}}');
insert into sluice_note values ('version 1 of ReplacedChild', '{"name":"ReplacedChild","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Reread', '{"name":"Reread","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Resolved', '{"name":"Resolved","version":1,"start":"Call","places":{"Call":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of ResolvedChild', '{"name":"ResolvedChild","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Retried', '{"name":"Retried","version":1,"start":"Call","places":{"Call":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of RetriedChild', '{"name":"RetriedChild","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Stuck', '{"name":"Stuck","version":1,"start":"Call","places":{"Call":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of StuckChild', '{"name":"StuckChild","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
insert into sluice_note values ('version 1 of Undecided', '{"name":"Undecided","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}');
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
insert into sluice_batch values (25, 0, 0, 2, 0, '[]', '[[0,"Opened","blue"],[0,true]]');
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
