import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { describe, it } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { decryptBackupFile, readBackup } from '../../../../worker/storage/copies.ts';
import { identitiesIn } from '../../../../worker/storage/identities.ts';
import { sha256 } from '../../../support/backups/backups.ts';
import { cpr } from '../../support/console.ts';

/** Each release stored one backup here, with its own code: of a lab that no longer exists or, for 0.3.0, a synthetic one. The files never change. */
const backups = join(import.meta.dirname, '../../../backups');

for (const release of readdirSync(backups)) {
  describe(`a backup that release ${release} stored`, () => {
    const directory = join(backups, release);
    const record = JSON.parse(readFileSync(globSync(join(directory, '*.json'))[0]!, 'utf8'));
    const identity = `--identity ${join(directory, 'identity.txt')}`;

    async function snapshots(command: string): Promise<string> {
      const { code, out, err } = await cpr(`snapshots ${command} --from ${directory}`);
      assert.equal(code, 0, out + err);
      return out;
    }

    it('is listed with every field of its record', async () => {
      assert.partialDeepStrictEqual(JSON.parse(await snapshots('list lab -o json')), [record]);
    });

    it('passes verification', async () => {
      assert.match(await snapshots(`verify lab ${identity}`), /decrypted; the snapshot is intact/);
    });

    it('unpacks to its snapshot and the files of the control plane', async (t) => {
      const parent = mkdtempSync(join(tmpdir(), 'cpr-released-backup-'));
      t.after(() => rmSync(parent, { recursive: true }));
      const read = (pattern: string) => readFileSync(globSync(join(parent, 'backup', pattern))[0]!);
      await snapshots(`decrypt lab ${identity} --unpack ${join(parent, 'backup')}`);
      assert.equal(sha256(read('snapshot_*.db')), record.sha256);
      assert.match(
        gunzipSync(read('static_kuberesources_*.tar.gz')).toString(),
        /manifests\/etcd\.yaml.*kind: Pod/s,
      );
    });

    if (release === '0.3.0') return;

    it('has what a rebuild needs', async () => {
      const [file = ''] = globSync(join(directory, '*.age'));
      const identities = identitiesIn(readFileSync(join(directory, 'identity.txt')), 'identity.txt');
      const { contents } = await readBackup(
        basename(file),
        decryptBackupFile(file, identities, () => {}),
      );
      assert.partialDeepStrictEqual(contents, { node: record.node, members: [{ name: record.node }] });
    });
  });
}
