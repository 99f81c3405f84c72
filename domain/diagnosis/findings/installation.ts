import { platformOf } from '../../platform/index.ts';
import { describeMismatch, fixForMismatch } from '../../platform/installation.ts';
import {
  describeMissingPrograms,
  installAdvice,
  missingProgramFacts,
} from '../../platform/missing-programs.ts';
import type { DiagnosisContext, FindingDefinition, Occurrence } from '../definition.ts';

/**
 * Each of these suppresses all other findings, because cpr would be reading the paths and objects of another platform.
 */
export const mismatchFindings = {
  UnsupportedPlatform: {
    headline: 'cpr does not support this platform',
    find: (context) => mismatchIn(context, false),
  },
  WrongPlatform: {
    headline: 'the inventory names the wrong platform',
    find: (context) => mismatchIn(context, true),
  },
} satisfies Record<string, FindingDefinition>;

/** Notes on why some runbooks do not apply. */
export const installationFindings = {
  ExternalEtcd: {
    headline: 'etcd is external',
    find: ({ observation: { installation } }) =>
      installation?.externalEtcd && {
        severity: 'info',
        sentence:
          'this cluster uses external etcd, so cpr does not check its members and the etcd runbooks do not apply',
        ...(installation.systemdEtcd && describeSystemdEtcd(installation.systemdEtcd.membersAreMasters)),
        evidence: installation.externalEtcd,
      },
  },
  ProgramMissing: {
    headline: 'a master lacks a program that cpr needs',
    find: ({ observation: { installation: { missingPrograms: missing } = {} } }) =>
      missing && {
        severity: 'info',
        sentence: `containers cannot be checked and most runbooks cannot run, because ${describeMissingPrograms(missing)}. ${installAdvice(missing)}`,
        evidence: missingProgramFacts(missing),
      },
  },
  UpgradeUnfinished: {
    headline: 'an upgrade is not finished',
    find: ({ observation: { installation } }) =>
      installation?.upgrade && {
        severity: 'info',
        sentence: 'an upgrade of the control plane is in progress or was interrupted',
        evidence: installation.upgrade,
      },
  },
} satisfies Record<string, FindingDefinition>;

function mismatchIn({ observation }: DiagnosisContext, isSupported: boolean): Occurrence | undefined {
  const { cluster, installation: { mismatch } = {} } = observation;
  if (!mismatch || (mismatch.platformName !== undefined) !== isSupported) return undefined;
  return {
    severity: 'warning',
    headline: mismatch.platformName
      ? `the inventory says ${platformOf(observation).title}, but this is ${platformOf(mismatch).title}`
      : `${mismatch.runs} is not supported`,
    sentence: `${describeMismatch(cluster, observation, mismatch)}, so its health is unknown`,
    fix: fixForMismatch(cluster, mismatch),
    evidence: mismatch.evidence,
  };
}

function describeSystemdEtcd(membersAreMasters: boolean): { headline: string; sentence: string } {
  const unchecked = membersAreMasters
    ? ''
    : '. Its members are not checked, because they are not exactly the masters';
  return {
    headline: 'etcd runs under systemd',
    sentence: `this cluster runs etcd under systemd, so cpr can back it up, but the etcd runbooks do not apply${unchecked}`,
  };
}
