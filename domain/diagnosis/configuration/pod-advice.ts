import type { PodMisconfiguration } from '../../cluster/host/configuration.ts';
import type { Component } from '../../cluster/host/programs.ts';
import { shellWord } from '../../shell.ts';
import { listOf } from '../../text.ts';
import type { Explanation } from '../definition.ts';
import { programNames } from '../programs.ts';

interface Advice {
  /** Completes "etcd on master-0 …". */
  problem: string;
  detail: string;
  fix: string;
  /** Defaults to editing the manifest. */
  commands?: string[];
}

type Kind = PodMisconfiguration['kind'];

/** Restarting the kubelet also ends its backoff for a failing container, which can last five minutes. */
const restartKubelet = 'sudo systemctl restart kubelet';

const advice: { [K in Kind]: (found: PodMisconfiguration & { kind: K }) => Advice } = {
  'manifest-duplicated': ({ file, copies }) => ({
    problem: 'has more than one manifest',
    detail: `${listOf([file, ...copies])} define the same pod. The kubelet reads every file in that directory, and runs only one of them`,
    fix: 'Move the copies out of the directory.',
    commands: [...copies.map((copy) => `sudo mv -i ${shellWord(copy)} /root/`), restartKubelet],
  }),
  'manifest-invalid': ({ file, error }) => ({
    problem: 'has an invalid manifest',
    detail: `${file} ${error}`,
    fix: 'Correct the manifest.',
  }),
  'manifest-missing': ({ file }) => ({
    problem: 'has no manifest',
    detail: `${file} is missing or defines another pod`,
    fix: 'Find the manifest or a backup of it, and put it back.',
    commands: [`sudo find /etc /root /home /tmp -name ${shellWord(backupPattern(file))}`],
  }),
  'settings-rejected': ({ file }) => ({
    problem: 'rejects its settings',
    detail: `they are in ${file}`,
    fix: 'Correct the setting that the error names.',
  }),
  'gate-unknown': ({ file, gate }) => ({
    problem: 'rejects a feature gate',
    detail: `${file} sets ${gate}, which this version does not have`,
    fix: 'Remove it from --feature-gates.',
  }),
  'encryption-key-missing': ({ file }) => ({
    problem: 'cannot decrypt stored objects',
    detail: `${file} has no --encryption-provider-config, or that file lacks their key`,
    fix: 'Restore the flag and every earlier key. Do not delete the objects.',
    commands: [
      'sudo grep -rl EncryptionConfiguration /etc/kubernetes',
      `sudoedit ${shellWord(file)}`,
      restartKubelet,
    ],
  }),
  'flag-rejected': ({ file, flag, path }) =>
    path === undefined
      ? {
          problem: 'rejects one of its flags',
          detail: `${flag}, which is set in ${file}`,
          fix: 'Correct or remove the flag. If it names a file, check that file too.',
        }
      : {
          problem: 'rejects one of its files',
          detail: `${path}, which ${flag} in ${file} names`,
          fix: 'Correct what the error reports in that file, or restore it from a backup.',
          commands: [`sudoedit ${shellWord(path)}`, restartKubelet],
        },
  'path-not-mounted': ({ file, flag, path }) => ({
    problem: 'lacks a volume for a file',
    detail: `${flag} names ${path}, but no volume in ${file} mounts that path into the container`,
    fix: 'Add a hostPath volume and a volumeMount for the file, or correct the flag.',
  }),
  'path-missing': ({ file, flag, path, hostPath }) => {
    const volume = hostPath ? `but its volume leads to ${hostPath}, ` : '';
    return {
      problem: 'needs a missing file',
      detail: `${flag} in ${file} names ${path}, ${volume}which does not exist on the node`,
      fix: hostPath
        ? 'Correct the volume or the flag, or restore the file.'
        : 'Restore the file, or correct the flag.',
    };
  },
  'image-unavailable': ({ file, image }) => ({
    problem: 'cannot get its image',
    detail: `${file} names ${image}, which is not on the node and could not be pulled`,
    fix: "Correct the image's name, or restore access to its registry.",
    commands: ['sudo crictl images', `sudoedit ${shellWord(file)}`],
  }),
  'memory-limit': ({ file, limit }) => ({
    problem: 'runs out of memory',
    detail: `it keeps being killed, and has a memory limit of ${limit} in ${file}`,
    fix: 'Raise or remove the limit.',
  }),
  'probe-port': ({ file, probe, port }) => ({
    problem: probe === 'livenessProbe' ? 'keeps being restarted' : 'stays unready',
    detail: `its ${probe} in ${file} uses port ${port}, on which nothing listens`,
    fix: "Correct the probe's port.",
    commands: ['sudo ss -ltnp', `sudoedit ${shellWord(file)}`],
  }),
  'port-in-use': ({ port, process, pid }) => ({
    problem: 'cannot open its port',
    detail: `port ${port} is already in use by ${process} (PID ${pid})`,
    fix: 'Stop that program, or move it to another port.',
    commands: [`systemctl status ${pid}`],
  }),
  'etcd-endpoint': ({ file, servers, port }) => ({
    problem: 'has a wrong etcd endpoint',
    detail: `--etcd-servers in ${file} is ${servers.join(',')}, but the local member is healthy and serves HTTPS on port ${port}`,
    fix: 'Correct --etcd-servers.',
  }),
  'etcd-certificate-rejected': ({ file, flag, path }) => ({
    problem: 'is rejected by etcd',
    detail: `etcd does not accept the client certificate ${path} (${flag} in ${file})`,
    fix: "Use a valid client certificate from etcd's CA, and its key.",
    commands: [
      `sudo openssl x509 -noout -issuer -dates -in ${shellWord(path)}`,
      `sudoedit ${shellWord(file)}`,
    ],
  }),
  'etcd-not-trusted': ({ file, flag, path }) => ({
    problem: 'does not trust etcd',
    detail: `${path} (${flag} in ${file}) is not the CA of etcd's serving certificate`,
    fix: `Set ${flag} to etcd's CA.`,
  }),
};

export function explainPod<K extends Kind>(
  node: string,
  component: Component,
  found: PodMisconfiguration & { kind: K },
): Explanation {
  const kind: K = found.kind;
  const {
    problem,
    detail,
    fix,
    commands = [`sudoedit ${shellWord(found.file)}`, restartKubelet],
  } = advice[kind](found);
  const headline = `${programNames[component]} on ${node} ${problem}`;
  return {
    misconfiguration: { ...found, component },
    headline,
    sentence: `on ${node}, ${programNames[component]} ${problem}: ${detail}`,
    fix,
    commands,
  };
}

/** Matches the file's name with any suffix, such as `.bak`. */
function backupPattern(file: string): string {
  return `${file.split('/').at(-1)}*`;
}
