import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { fence, preparedMaster, start, stateOf, unfence } from '../activities/etcd-quorum-restore/master.ts';

describe('fencing, starting and unfencing etcd on a master', { concurrency: true }, () => {
  for (const [before, script, end] of [
    [[], fence, 'none old none'],
    [[fence], start, 'restored old manifest'],
    [[fence], unfence, 'old none manifest'],
  ] as const)
    it(`${script[0]} reaches the same state after being killed at any point`, async (t) => {
      for (let n = 1, isKilled = true; isKilled; n++) {
        const master = preparedMaster(t);
        for (const earlier of before) await master.run(earlier);
        master.shell(`set -T; moves=0
trap 'case $BASH_COMMAND in mv\\ *|rm\\ *|ln\\ *) moves=$((moves + 1)); [ $moves -lt ${n} ] || kill -9 $$ ;; esac' DEBUG`);
        isKilled = await master.run(script).then(
          () => false,
          () => true,
        );
        assert.ok(n < 20 && (isKilled || n > 2));
        master.shell();
        await master.run(script);
        assert.equal(stateOf(master), end, `killed before change ${n}`);
      }
    });
});
