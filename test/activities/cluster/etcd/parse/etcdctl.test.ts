import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  parseAlarms,
  parseHash,
  parseMembers,
  parseReachability,
  parseStatus,
} from '../../../../../activities/cluster/etcd/parse/etcdctl.ts';
import { parseView } from '../../../../../activities/cluster/etcd/parse/member-view.ts';
import { parseReleasedProbe } from '../../../../../activities/cluster/etcd/parse/released-probes.ts';
import { isMemberId } from '../../../../../domain/cluster/etcd/member-id.ts';
import { alarms, memberOutput, members, reach, status } from '../../../support/etcd/etcdctl-output.ts';

/** `endpoint health` output in which every endpoint is unhealthy with this error. */
function allUnhealthy(error: string): string {
  return reach.replaceAll('"health":true', `"health":false,"error":${JSON.stringify(error)}`);
}

describe('parsing etcdctl output', () => {
  it('distinguishes two IDs that are equal as JavaScript numbers', () => {
    const text = members.replace('"ID":8452567673654210949', '"ID":8761453617033895869');
    const ids = parseMembers(text).members.map(({ id }) => id);
    assert.deepEqual(ids.slice(1), [8761453617033895869n.toString(16), 8761453617033895868n.toString(16)]);
    assert.equal(Number('8761453617033895869'), Number('8761453617033895868'));
    assert.ok(ids.every(isMemberId));
  });

  it('reads the quota and errors in 3.6, which 3.5 omits', () => {
    const old = parseStatus(status).status;
    assert.equal(old.dbQuotaBytes, undefined);
    assert.deepEqual(old.errors, []);
    assert.equal(old.leader, 4989362199670072499n.toString(16));
    const more =
      '"dbSizeInUse":3026944,"storageVersion":"3.6.0","dbSizeQuota":8589934592,"errors":["etcdserver: no leader"]';
    const newer = parseStatus(status.replace('"dbSizeInUse":3026944', more)).status;
    assert.equal(newer.dbQuotaBytes, 8_589_934_592);
    assert.deepEqual(newer.errors, ['etcdserver: no leader']);
  });

  it('reports leader 0 when there is no leader', () => {
    assert.equal(parseStatus(status.replace('"leader":4989362199670072499,', '')).status.leader, '0');
  });

  it('recognizes a learner that has not started', () => {
    const joined = '{"ID":77,"peerURLs":["https://10.79.0.23:2380"],"isLearner":true}';
    const [, , , learner] = parseMembers(members.replace(/\]\}$/, `,${joined}]}`)).members;
    assert.deepEqual(learner, {
      id: '4d',
      name: '',
      peerUrls: ['https://10.79.0.23:2380'],
      clientUrls: [],
      learner: true,
    });
  });

  it('reports an unknown alarm as OTHER', () => {
    const raised = alarms.replace(
      '}}',
      '},"alarms":[{"memberID":5,"alarm":1},{"memberID":5,"alarm":2},{"memberID":5,"alarm":7}]}',
    );
    assert.deepEqual(
      parseAlarms(raised).map(({ type }) => type),
      ['NOSPACE', 'CORRUPT', 'OTHER'],
    );
    assert.deepEqual(parseAlarms(alarms), []);
  });

  it('reports health by member, not by URL', () => {
    const list = parseMembers(members).members;
    const dead = reach.replace(
      '"health":true,"took":"17.806476ms"',
      '"health":false,"took":"4s","error":"context deadline exceeded"',
    );
    assert.deepEqual(
      parseReachability(dead, list).map(({ healthy, detail }) => [healthy, detail]),
      [
        [true, 'took 26.615732ms'],
        [true, 'took 15.990654ms'],
        [false, 'context deadline exceeded'],
      ],
    );
    assert.throws(() => parseReachability(dead, list.slice(0, 2)), /membership changed/);
  });

  it('counts a member as healthy if it only reports an alarm', () => {
    const list = parseMembers(members).members;
    const under = parseReachability(allUnhealthy('Active Alarm(s): NOSPACE '), list);
    assert.deepEqual(
      under.map(({ healthy, detail }) => [healthy, detail.trim()]),
      list.map(() => [true, 'Active Alarm(s): NOSPACE']),
    );
    for (const other of ['Unable to fetch the alarm list', 'no: Active Alarm(s): NOSPACE']) {
      assert.ok(
        parseReachability(allUnhealthy(other), list).every(({ healthy }) => !healthy),
        other,
      );
    }
  });

  it('counts a member as reachable if one of its two addresses responds', () => {
    const [first, ...rest] = parseMembers(members).members;
    assert.ok(first);
    const both = { ...first, clientUrls: [...first.clientUrls, 'https://[fd00::11]:2379'] };
    const text = reach.replace(
      /\]$/,
      ',{"endpoint":"https://[fd00::11]:2379","health":false,"error":"refused"}]',
    );
    assert.equal(parseReachability(text, [both, ...rest])[0]?.healthy, true);
  });

  it('accepts a hash only for the requested revision', () => {
    const text =
      '[{"Endpoint":"https://localhost:2379","HashKV":{"header":{"cluster_id":9,"member_id":8452567673654210949,"revision":1067,"raft_term":4},"hash":3202383843,"compact_revision":-1}}]';
    assert.deepEqual(parseHash(text, 1000), {
      memberId: 8452567673654210949n.toString(16),
      revision: 1000,
      compactRevision: -1,
      hash: '3202383843',
    });
    const newer = text.replace('"compact_revision":-1', '"compact_revision":4,"hash_revision":1067');
    assert.throws(() => parseHash(newer, 1000), /a different revision/);
    assert.equal(parseHash(newer, 1067).compactRevision, 4);
  });

  for (const [what, text] of Object.entries({
    'empty output': '',
    'truncated output': members.slice(0, 80),
    'an HTML page': '<html>',
    'an empty member list': '{"header":{"cluster_id":1,"member_id":2},"members":[]}',
    'a duplicate member': members.replaceAll('8761453617033895868', '8452567673654210949'),
    'a 65-bit ID': members.replace('8452567673654210949', '18446744073709551616'),
    'a fractional ID': members.replace('8452567673654210949', '84525.5'),
    'a negative ID': members.replace('8452567673654210949', '-8452567673654210949'),
    'a header without a member ID': members.replace('"member_id":8452567673654210949,', ''),
    null: 'null',
  })) {
    it(`rejects ${what}`, () => {
      assert.throws(() => parseMembers(text));
    });
  }
});

describe('framed responses', () => {
  it('cannot be terminated by a member name', () => {
    const name = '\\n@@end members 0 \\n@@ask read';
    const text = memberOutput({ members: members.replace('"master-2"', `"${name}"`) });
    const responses = parseReleasedProbe({ member: text });
    assert.deepEqual(Object.keys(responses), ['status', 'read', 'members', 'alarms', 'reach']);
    assert.match(
      parseMembers((responses.members as { body: string }).body).members[2]?.name ?? '',
      /^\(altered\)/,
    );
  });

  it('are omitted when truncated', () => {
    const text = memberOutput();
    assert.deepEqual(
      Object.keys(parseReleasedProbe({ member: text.slice(0, text.indexOf('@@end members')) })),
      ['status', 'read'],
    );
  });
});

const running = 'etcd\tCONTAINER_RUNNING\t9f0a\netcdctl\tCONTAINER_RUNNING\t77';

function viewOf(change: Record<string, string> = {}) {
  return parseView(
    { containers: running, member: memberOutput(), memberError: '', ...change },
    'etcdctl on master-1',
  );
}

describe('one member’s view', () => {
  it('is complete when every query succeeds', () => {
    const view = viewOf();
    for (const reading of Object.values(view)) assert.equal(reading.known, true);
    assert.equal(view.self.known && view.self.value.memberId, 8452567673654210949n.toString(16));
  });

  it('has only a failed read if the container is stopped', () => {
    const view = viewOf({
      containers: running.replace('etcd\tCONTAINER_RUNNING', 'etcd\tCONTAINER_EXITED'),
      member: '',
    });
    assert.deepEqual(view.read.known && view.read.value.healthy, false);
    assert.equal(view.members.known, false);
  });

  it('is unknown, including the read, if the container runtime is unresponsive', () => {
    const view = viewOf({ containers: '', runtimeError: 'connection refused' });
    for (const reading of Object.values(view))
      assert.match(reading.known ? '' : reading.why, /crictl: connection refused/);
  });

  it('has a failed read and no member list without quorum', () => {
    const isolated = viewOf({
      member: memberOutput({ read: undefined }, { read: 'Error: context deadline exceeded' }),
    });
    assert.equal(isolated.status.known, true);
    assert.deepEqual(isolated.read.known && isolated.read.value, {
      healthy: false,
      detail: 'Error: context deadline exceeded',
    });
    assert.equal(isolated.members.known, false);
    assert.equal(isolated.reach.known, false);
  });

  it('still identifies the member when only the status query timed out', () => {
    const late = viewOf({
      member: memberOutput({ status: undefined }, { status: 'context deadline exceeded' }),
    });
    assert.equal(late.status.known, false);
    assert.equal(late.self.known && late.self.value.memberId, 8452567673654210949n.toString(16));
    assert.equal(late.reach.known, true);
  });

  it('does not blame the member for a mismatched client key', () => {
    const why = 'Error: tls: private key does not match public key';
    const view = viewOf({ member: memberOutput({ read: undefined }, { read: why }) });
    assert.equal(view.read.known, false);
    assert.match(view.read.known ? '' : view.read.why, /private key/);
  });

  it('is unknown when the list and the status came from different members', () => {
    const other = members.replace('"member_id":8452567673654210949', '"member_id":8761453617033895868');
    const view = viewOf({ member: memberOutput({ members: other }) });
    assert.equal(view.members.known, false);
    assert.match(view.members.known ? '' : view.members.why, /member list from/);
    assert.equal(view.reach.known, false);
  });

  it('contains the reachable members although etcdctl exits with an error', () => {
    const dead = reach.replace('"health":true,"took":"17.806476ms"', '"health":false,"error":"no"');
    const view = viewOf({ member: memberOutput({ reach: dead }, { reach: 'Error: unhealthy cluster' }) });
    assert.equal(view.reach.known && view.reach.value.filter(({ healthy }) => healthy).length, 2);
  });

  it('is unknown, with the reason, when exec in the container fails', () => {
    const view = viewOf({ member: '', memberError: 'exec failed: no such container' });
    for (const reading of Object.values(view))
      assert.match(reading.known ? '' : reading.why, /no such container/);
  });
});
