import { spawn } from 'node:child_process';
import { Duplex } from 'node:stream';
import { killGroup } from '../../../lib/process.ts';
import { redact } from '../../common/redact.ts';
import { lastLine } from '../bounded-command.ts';

const STDERR_BYTES = 2000;

/**
 * A connection over the stdin and stdout of `ssh -W`. No port is opened on this host, and ssh exits whenever this
 * process does. Destroying the stream kills ssh and its children. An error from ssh becomes the stream's error.
 */
export function dialBySsh(argv: readonly string[], node: string): Duplex {
  const [command = '', ...args] = argv;
  const child = spawn(command, args, { detached: true, stdio: ['pipe', 'pipe', 'pipe'] });
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => {
    stderr = (stderr + chunk.toString('utf8')).slice(-STDERR_BYTES);
  });
  // Write errors are ignored: the exit status of ssh is more informative than a broken pipe.
  child.stdin.on('error', () => {});
  const stream = new Duplex({
    read: () => void child.stdout.resume(),
    write: (chunk: Buffer, _encoding, done) => void child.stdin.write(chunk, () => done()),
    final: (done) => void child.stdin.end(() => done()),
    destroy: (error, done) => {
      killGroup(child.pid);
      done(error);
    },
  });
  child.stdout.on('data', (chunk: Buffer) => {
    if (!stream.push(chunk)) child.stdout.pause();
  });
  child.on('error', (error: NodeJS.ErrnoException) => {
    const why = error.code === 'ENOENT' ? 'ssh is not installed on this host' : error.message;
    stream.destroy(new Error(why));
  });
  child.on('close', (code) => {
    if (code === 0) return void stream.push(null);
    const how = code === null ? 'ssh was killed by a signal' : `ssh exited with code ${code}`;
    stream.destroy(new Error(`${node}: ${redact(lastLine(stderr), 200) || how}`));
  });
  return stream;
}
