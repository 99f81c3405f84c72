import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { renderEnd } from '../../../client/commands/setup/render-end.ts';
import { renderCluster } from '../../../client/commands/setup/render.ts';
import { plain, styleFor } from '../../../client/render/text.ts';

const plan = {
  server: 'https://10.0.0.11:6443',
  platform: { describeRelease: () => 'Kubernetes v1.34.3' },
  seen: { healthChecks: [] },
  masters: { 'master-0': '10.0.0.11' },
  hostKeys: [],
  skippedWorkers: [],
  assumedUser: 'ubuntu',
} as never;

const options = { kubeconfig: 'my admin.conf', context: 'eu' };

test('colors change no text of the first screen', () => {
  const colored = renderCluster(plan, 'prod', options, styleFor(true));
  assert.equal(stripVTControlCharacters(colored), renderCluster(plan, 'prod', options, plain));
});

test('every suggested setup command uses the same admin kubeconfig', () => {
  const screens = [[], ['Temporal is down.']].map((open) =>
    renderEnd(plan, { cluster: 'prod', steps: [], open, options }, plain),
  );
  for (const screen of [...screens, renderCluster(plan, 'prod', options, plain)]) {
    const [, ...commands] = screen.replaceAll(/\s+/g, ' ').split('cpr setup prod ');
    assert.ok(commands.length > 0);
    for (const rest of commands) assert.match(rest, /^--kubeconfig 'my admin.conf' --context eu/);
  }
});
