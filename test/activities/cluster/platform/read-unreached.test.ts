import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseUnreached } from '../../../../activities/cluster/platform/observe-platform.ts';

/** A log line from the etcd operator. */
const line = (address: string, because: string) =>
  `W1122 20:00:00.000000 1 logging.go:59] [core] grpc: addrConn.createTransport failed to connect to {Addr: "${address}:2379"}. Err: connection error: desc = "transport: Error while dialing: dial tcp ${address}:2379: ${because}"`;

describe('the etcd operator log', () => {
  it('yields each unreachable address and the number of attempts', () => {
    const log = [
      line('10.0.0.12', 'connect: no route to host'),
      line('10.0.0.12', 'connect: no route to host'),
      line('fd00::12', 'i/o timeout'),
      'I1122 20:00:00.000000 1 event.go:377] dial tcp 10.0.0.13:6443: connect: connection refused',
    ].join('\n');
    assert.deepEqual(parseUnreached(log), [
      { address: '10.0.0.12', because: 'no route to host', times: 2 },
      { address: 'fd00::12', because: 'i/o timeout', times: 1 },
    ]);
  });

  it('yields a bounded result for any input', () => {
    const many = Array.from({ length: 5000 }, (_, number) =>
      line(`10.0.${number >> 8}.${number & 255}`, 'i/o timeout'),
    );
    assert.equal(parseUnreached(many.join('\n')).length, 20);
    assert.deepEqual(parseUnreached(''), []);
  });
});
