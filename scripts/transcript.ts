/** Breaks a master in the lab, rescues it with the archive, and writes what the terminal showed to the README. */
import { waitUntil } from '../lab/host/wait.ts';
import { terminalProgress } from '../lib/progress.ts';
import { approve, openRescueLab } from '../test/lab/support/rescue/rescue-lab.ts';
import { labs } from '../test/lab/support/use-lab.ts';
import { writeSession } from './write-session.ts';

const progress = terminalProgress();
progress.say('Building the archive and starting a kubeadm master. This takes a few minutes.');
const { sh, host, admin } = await openRescueLab(labs['kubeadm-1']);

progress.say("Mistyping a path in the API server's manifest, and rescuing the master.");
const mistake =
  "sed -i 's,pki/apiserver.crt,pki/api-server.crt,' /etc/kubernetes/manifests/kube-apiserver.yaml";
await sh('master-0', mistake);
const hasFailed = async () =>
  (await sh('master-0', 'grep -rl api-server.crt /var/log/pods || :')) !== '' || 'it has not restarted';
await waitUntil('the failure of the API server', hasFailed, { withinMs: 180_000 });

const command = `cpr rescue ${host()}`;
const terminal = (await admin()).start(command);
await approve(terminal, 'ConfigurationRollback');
await terminal.exits(0);
await writeSession('README.md', 'rescue', `$ ${command}\n${terminal.screen()}`);
progress.say('Wrote the transcript to README.md.');
