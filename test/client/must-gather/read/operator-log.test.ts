import assert from 'node:assert/strict';
import { it } from 'node:test';
import { inDirectory, readGathered, standardFiles } from '../support/archives.ts';

const path =
  'namespaces/openshift-etcd-operator/pods/etcd-operator-7d/etcd-operator/etcd-operator/logs/current.log';
const line = (at: string, why: string) =>
  `2026-11-22T${at}.000000001Z W1122 1 logging.go:59] [core] grpc: addrConn.createTransport failed to connect to {Addr: "10.78.0.12:2379"}. Err: connection error: desc = "transport: Error while dialing: dial tcp 10.78.0.12:2379: connect: ${why}"`;

it('shows the members that the etcd operator cannot reach, ignoring errors from hours earlier', async (t) => {
  const log = [
    line('03:00:00', 'connection refused'),
    line('11:58:00', 'no route to host'),
    line('11:58:01', 'no route to host'),
    '2026-11-22T12:00:00.000000001Z I1122 1 status_controller.go:218] clusteroperator/etcd diff',
  ].join('\n');
  const { observation } = await readGathered(inDirectory(t, [...standardFiles(), [path, log]]));
  const { unreached } = observation.platform;
  assert.ok(unreached?.known);
  assert.deepEqual(unreached.value, [
    { address: '10.78.0.12', because: 'connect: no route to host', times: 2 },
  ]);
});
