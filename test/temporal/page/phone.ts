import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser, Locator, Page } from 'playwright-core';

/** A browser tab at phone width, with Chromium's virtual authenticator as its only passkey store. */
export interface Phone {
  page: Page;
  /** What the user has done since enrolling. Confirming the passkey prompt is part of a tap. */
  actions: string[];
  open(link: string): Promise<void>;
  tap(button: string): Promise<void>;
  type(label: string, text: string): Promise<void>;
  see(text: string | RegExp): Promise<void>;
  /** Creates a passkey, and returns its line for the allowed-signers file. */
  enroll(origin: string, name: string, create?: string): Promise<string>;
  /** Also fails if the page is wider than the screen, or has broken its Content Security Policy. */
  screenshot(name: string): Promise<void>;
}

const screenshots = process.env['CPR_SCREENSHOTS'] ?? join(import.meta.dirname, '../../../out/screenshots');

export async function newPhone(browser: Browser, colorScheme: 'light' | 'dark' = 'light'): Promise<Phone> {
  const viewport = { width: 390, height: 844 };
  const context = await browser.newContext({ viewport, colorScheme, isMobile: true, hasTouch: true });
  context.setDefaultTimeout(120_000);
  const page = await context.newPage();
  const devtools = await context.newCDPSession(page);
  await devtools.send('WebAuthn.enable');
  await devtools.send('WebAuthn.addVirtualAuthenticator', {
    options: {
      protocol: 'ctap2',
      transport: 'internal',
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
      // Like a passkey that is synced between devices.
      defaultBackupEligibility: true,
      defaultBackupState: true,
    },
  });
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  page.on('console', (line) => {
    if (/Content.Security.Policy|Trusted/.test(line.text())) errors.push(line.text());
  });
  const failedLoads: string[] = [];
  page.on('requestfailed', (request) =>
    failedLoads.push(`${request.url()}: ${request.failure()?.errorText}`),
  );
  page.on(
    'response',
    (response) => response.ok() || failedLoads.push(`${response.url()}: ${response.status()}`),
  );
  const goTo = async (url: string) => {
    await page.goto(url);
    assert.equal(await page.locator('#without-script').count(), 0, failedLoads.join('\n'));
  };
  const actions: string[] = [];
  const button = (name: string): Locator => page.getByRole('button', { name, exact: true });
  return {
    page,
    actions,
    async open(link) {
      actions.push('open the link');
      await goTo(link);
    },
    async tap(name) {
      actions.push(`tap ${name}`);
      await button(name).tap();
    },
    async type(label, text) {
      actions.push(`type ${text}`);
      await page.getByLabel(label).fill(text);
    },
    see: (text) => page.getByText(text).filter({ visible: true }).first().waitFor(),
    async enroll(origin, name, create = 'Create a passkey') {
      await goTo(`${origin}/enroll`);
      await page.getByLabel('Your name').fill(name);
      await button(create).tap();
      await button('Test the passkey').tap();
      await button('Copy the line').waitFor();
      return page.getByLabel('Send this line').inputValue();
    },
    async screenshot(name) {
      await mkdir(screenshots, { recursive: true });
      await page.screenshot({ path: join(screenshots, `phone-${name}.png`), fullPage: true });
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), viewport.width);
      assert.deepEqual(errors, []);
    },
  };
}
