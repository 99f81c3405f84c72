import { join } from 'node:path';
import { type Browser as Chromium, chromium, type Locator, type Page } from 'playwright-core';
import { indented } from '../../../domain/approvals/input.ts';
import { ensureCommands, thisMachine } from '../../../lab/host/requirements.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { mustRun } from '../../../lib/process.ts';
import { terminalProgress } from '../../../lib/progress.ts';

const BROWSER = {
  command: 'chromium',
  package: 'chromium',
  why: 'for the tests of the approval page and the Web UI',
};

/** Drives a run's page in the Temporal Web UI with a real browser. */
export interface RunPage {
  /** The text of the "User Metadata" tab (summary, details and current details), once it contains `expected`. */
  metadata(expected: string): Promise<string>;
  history(): Promise<void>;
  sendSignal(handler: string, payload: unknown): Promise<void>;
  /** Returns the dialog's error text if the update was refused. */
  sendUpdate(handler: string, payload: unknown): Promise<{ refusal: string | undefined }>;
  screenshot(name: string): Promise<void>;
}

export interface Browser extends AsyncDisposable {
  openRun(workflowId: string, runId: string): Promise<RunPage>;
  screenshotStartForm(cluster: string, runbook: string): Promise<void>;
}

/** Without the background flags, Chromium contacts Google hosts at startup, which is slow on an isolated network. */
const flags = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

const machine = thisMachine();

/** The `skip` option for tests that need a browser. */
export const withoutChromium =
  !(machine.has(BROWSER.command) || (machine.has('apt-get') && machine.uid === 0)) && 'install chromium';

export async function launchChromium(moreFlags: string[] = []): Promise<Chromium> {
  await ensureCommands([BROWSER], terminalProgress());
  const { stdout } = await mustRun(['sh', '-c', `command -v ${BROWSER.command}`]);
  return chromium.launch({ executablePath: stdout.trim(), args: [...flags, ...moreFlags] });
}

/** `uiUrl` is the URL that the dev server reports. Screenshots are written to `screenshots`. */
export async function launchBrowser(uiUrl: string, screenshots: string): Promise<Browser> {
  const chrome = await launchChromium();
  return {
    openRun: async (workflowId, runId) => {
      // The page stays blank without the run ID.
      const base = `${uiUrl}/namespaces/default/workflows/${encodeURIComponent(workflowId)}/${runId}`;
      const page = await chrome.newPage({ viewport: { width: 1400, height: 1100 } });
      await goTo(page, `${base}/user-metadata`);
      return runPage(page, base, screenshots);
    },
    async screenshotStartForm(cluster, runbook) {
      const page = await chrome.newPage({ viewport: { width: 1100, height: 960 } });
      const form = new URLSearchParams({
        workflowId: `recovery/${cluster}`,
        taskQueue: 'runbooks',
        workflowType: runbook,
      });
      await page.goto(`${uiUrl}/namespaces/default/workflows/start-workflow?${form.toString()}`);
      await page.getByText('Task Queue is Active').waitFor();
      await page.locator('[role=textbox][data-language=json]').first().fill(`{"cluster": "${cluster}"}`);
      await page.screenshot({ path: join(screenshots, 'start.png') });
    },
    [Symbol.asyncDispose]: () => chrome.close(),
  };
}

function runPage(page: Page, base: string, screenshots: string): RunPage {
  return {
    metadata: async (expected) => {
      await goTo(page, `${base}/user-metadata`);
      return renderedMarkdown(page, expected);
    },
    history: () => goTo(page, `${base}/history`),
    sendSignal: async (handler, payload) => {
      const dialog = await openDialog(page, 'Send a Signal', 'signal');
      await choose(dialog, 'signal', handler);
      await fillPayload(page, payload);
      await submit(dialog);
      await dialog.waitFor({ state: 'hidden' });
    },
    sendUpdate: async (handler, payload) => {
      const dialog = await openDialog(page, 'Send an Update', 'update');
      await choose(dialog, 'update', handler);
      await fillPayload(page, payload);
      await submit(dialog);
      return { refusal: await refusalIn(dialog) };
    },
    screenshot: async (name) => {
      await page.screenshot({ path: join(screenshots, `${name}.png`) });
    },
  };
}

async function goTo(page: Page, url: string): Promise<void> {
  await page.goto(url, { waitUntil: 'domcontentloaded' });
  // Buttons and dialogs appear twice in the document, once for narrow screens. Only the visible one works.
  await visible(page, 'button', 'More Actions').waitFor();
}

/**
 * The Web UI renders each Markdown block in its own iframe, one after another, and polls constantly, so the network is
 * never idle. The current details come last, after a query, so only their text shows that the page is complete.
 */
async function renderedMarkdown(page: Page, expected: string): Promise<string> {
  let text = '';
  const isComplete = async () => {
    const frames = page.frames().filter((frame) => frame.url().includes('/render?'));
    // A frame is replaced when its text changes, which invalidates this read.
    const texts = await Promise.all(
      frames.map((frame) =>
        frame
          .locator('body')
          .innerText()
          .catch(() => ''),
      ),
    );
    const before = text;
    text = texts.join('\n');
    return (text === before && text.includes(expected) && texts.every(Boolean)) || `it shows: ${text}`;
  };
  await waitUntil(`the page shows "${expected}"`, isComplete, { withinMs: 60_000, everyMs: 400 });
  return text;
}

async function openDialog(page: Page, item: string, kind: 'signal' | 'update'): Promise<Locator> {
  await visible(page, 'button', 'More Actions').click();
  await visible(page, '[role=menuitem]', item).click();
  const dialog = page.locator(`#${kind}-confirmation-modal[open]`);
  await dialog.waitFor();
  return dialog;
}

async function choose(dialog: Locator, kind: 'signal' | 'update', handler: string): Promise<void> {
  await dialog.locator(`button[aria-controls="${kind}-select-select"]`).click();
  await dialog
    .locator('[role=option]:visible')
    .filter({ has: dialog.page().locator(`span:text-is("${handler}")`) })
    .click();
}

async function fillPayload(page: Page, payload: unknown): Promise<void> {
  const editor = page.locator('dialog[open] [role=textbox][data-language=json]');
  await editor.click();
  await editor.fill(indented(JSON.stringify(payload)));
}

/** One click is enough only for JSON that is indented as the editor would: otherwise the first reformats it. */
async function submit(dialog: Locator): Promise<void> {
  await Promise.all([
    dialog.page().waitForRequest((request) => /\/(signal|update)\//.test(request.url())),
    dialog.locator('button[type=submit]').click(),
  ]);
}

/** The dialog closes if the update is accepted. Otherwise it stays open and shows the reason. */
async function refusalIn(dialog: Locator): Promise<string | undefined> {
  const alert = dialog.locator('div[role=alert]').filter({ hasText: /\S/ });
  const closed = dialog.waitFor({ state: 'hidden' }).then(() => undefined);
  const refused = alert.waitFor().then(() => alert.innerText());
  closed.catch(() => {});
  refused.catch(() => {});
  return Promise.any([closed, refused]);
}

function visible(page: Page, selector: string, text: string): Locator {
  return page.locator(`${selector}:visible`, { hasText: text }).first();
}
