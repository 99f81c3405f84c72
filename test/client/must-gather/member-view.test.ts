import assert from 'node:assert/strict';
import { test } from 'node:test';
import { valueOf } from '../../../domain/cluster/reading.ts';
import { alarms, members, reach, status } from '../../activities/support/etcd/etcdctl-output.ts';
import { type Files, inDirectory, readGathered, standardFiles } from './support/archives.ts';

/** The etcdctl fixtures come from a real etcd whose masters have these addresses. */
const files: Files = standardFiles()
  .filter(([path]) => !path.startsWith('etcd_info'))
  .map(([path, text]): Files[0] => [path, String(text).replaceAll('10.78.0.', '10.79.0.')]);

test('etcdctl output is attributed to the master that runs the member', async (t) => {
  const info: Files = Object.entries({
    member_list: members,
    endpoint_status: status,
    endpoint_health: reach.replace(
      '"health":true,"took":"17.806476ms"',
      '"health":false,"error":"context deadline exceeded"',
    ),
    alarm_list: alarms,
  }).map(([name, text]) => [`etcd_info/${name}.json`, text]);
  const { observation } = await readGathered(inDirectory(t, [...files, ...info]));
  const seen = observation.masters.map(({ member, etcd }) => [
    member && valueOf(member.self)?.memberId,
    member && valueOf(member.status)?.version,
    valueOf(etcd)?.healthy,
  ]);
  assert.deepEqual(seen, [
    [undefined, undefined, true],
    ['754d8d83fc1bf185', '3.5.16', true],
    [undefined, undefined, false],
  ]);
  for (const { member } of observation.masters) assert.deepEqual(member && valueOf(member.alarms), []);
});
