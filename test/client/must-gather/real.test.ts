import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { readGathered } from './support/archives.ts';

/** Pieces of must-gathers of real clusters, each with what was wrong there. They are not part of the project. */
const directory = join(import.meta.dirname, '../../../../shared/must-gathers');
const skip = existsSync(directory)
  ? false
  : 'The real must-gathers in ../shared are not part of the repository.';

interface Truth {
  archive: string;
  /** What was wrong, causes first; nothing else may be called wrong. */
  wrong: [code: string, sentence: RegExp][];
  /** What is told beside it, as a note. */
  notes?: string[];
  /** What may follow from the first cause. */
  effects?: string[];
}

const truths: Record<string, Truth> = {
  'a healthy cluster': { archive: 'ocp414-healthy', wrong: [] },
  'healthy kubelets, whose logs are full of errors': { archive: 'ocp4-kubelet-logs-healthy', wrong: [] },
  'an update that began 90 s ago': {
    archive: 'ocp415-update-running-normally',
    wrong: [],
    notes: ['UpdateUnderWay'],
  },
  'etcd that was restarted for a new revision, in the log of a kubelet': {
    archive: 'kubelet-log-etcd-refuses',
    wrong: [],
    notes: ['StaticPodSilent', 'PodsCrashLooping'],
  },
  'etcd that was restarted for a new revision, in its own log': {
    archive: 'ocp48-etcd-namespace',
    wrong: [],
  },
  'an installation on a single node, whose API server has just restarted': {
    archive: 'ocp413-single-node-apiserver-restart',
    wrong: [],
    notes: ['UpdateUnderWay', 'NodeNotReady', 'ApiServerUnhealthy', 'OperatorDegraded'],
  },
  'an update that hangs since a master has no network plugin': {
    archive: 'ocp414-update-master-without-cni',
    wrong: [
      ['NodeNotReady', /ip-10-0-12-74.*No CNI configuration file/],
      ['UpdateStuck', /update to 4\.14\.1 .* blocked by etcd/],
    ],
    effects: ['OperatorDegraded'],
  },
  'workers that cannot be drained': {
    archive: 'ocp416-workers-drain-blocked',
    wrong: [['ConfigurationStuck', /7 nodes .*failed to drain/]],
    effects: ['OperatorDegraded', 'WorkersNotReady'],
  },
  'nodes that look lost, though etcd was away for two minutes': {
    archive: 'okd412-etcd-outage-all-nodes-unknown',
    wrong: [['NodesLostTogether', /something that they share, such as the API, etcd/]],
    notes: ['UpdateUnderWay', 'OperatorDegraded'],
    effects: ['NodeNotReady', 'WorkersNotReady'],
  },
};

describe('the must-gather of a real cluster', () => {
  for (const [name, { archive, wrong, notes = [], effects = [] }] of Object.entries(truths))
    it(`shows ${name}, and no false finding`, { skip }, async () => {
      const { observation, open, etcd, damage } = await readGathered(join(directory, `${archive}.tar.gz`));
      assert.deepEqual(damage, []);
      const findings = diagnose(observation, open, etcd);
      const causes = findings.filter(({ code, severity }) => severity !== 'info' && !effects.includes(code));
      assert.deepEqual(
        causes.map(({ code }) => code),
        wrong.map(([code]) => code),
      );
      for (const [index, [, sentence]] of wrong.entries())
        assert.match(causes[index]?.sentence ?? '', sentence);
      assert.equal(findings[0]?.code, wrong[0]?.[0] ?? findings[0]?.code);
      const told = findings.flatMap(({ code, severity }) => (severity === 'info' ? code : []));
      assert.deepEqual(new Set(told), new Set(notes));
    });
});
