import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parseInventory } from '../../../worker/config/inventory.ts';

function urlOf(url: string): string | undefined {
  const inventory = { approvalPage: { url }, clusters: { 'simulated-a': { simulated: './a.db' } } };
  return parseInventory(JSON.stringify(inventory), { file: 'clusters.yaml', baseDir: '/' }).approvalPage?.url;
}

it('approvalPage.url becomes the origin that a browser reports', () => {
  assert.equal(urlOf('https://CPR.example.com:443/'), 'https://cpr.example.com');
  assert.equal(urlOf('https://localhost:8443'), 'https://localhost:8443');
});

it('approvalPage.url must be an address at which passkeys work', () => {
  const hosts = ['10.0.0.5', '[::1]', 'cpr.example.com/cpr', 'anna@cpr.example.com', 'cpr.example.com:99999'];
  for (const url of ['http://cpr.example.com', 'cpr.example.com', ...hosts.map((host) => `https://${host}`)])
    assert.throws(() => urlOf(url), /approvalPage\.url.*with a host name and no path/s, url);
});
