import { labelOf } from '../../../domain/pages/labels.ts';
import { phases } from '../../../domain/pages/run-summary.ts';
import type { OutcomeStatus, RunState } from '../../../domain/run/run.ts';
import { sentenceCase } from '../../../domain/text.ts';
import { type Content, type Html, html } from './html.ts';

export interface View {
  title: string;
  /** Elements with an ID. On a live page, the script replaces those that have changed. */
  sections: Content;
  /** How often the script reloads the sections. */
  refreshMs?: number | undefined;
  /**
   * The view replaces one that is unavailable. A page that is already open keeps its content, and shows the
   * text of `#error p`.
   */
  isFallback?: true;
}

export type Tone = 'outage' | 'critical' | 'warning' | 'unknown' | 'healthy' | 'active';

const tones: Partial<Record<OutcomeStatus, Tone>> = {
  healed: 'healthy',
  resolved: 'healthy',
  superseded: 'unknown',
  'dry-run': 'unknown',
};

export function badge(tone: Tone, text: string): Html {
  return html`<span class="badge ${tone}">${text}</span>`;
}

export function notice(id: string, tone: Tone, content: Content): Html {
  return html`<section id="${id}" class="card ${tone}">${content}</section>`;
}

export function folded(id: string, name: string, content: Content): Html {
  return html`<details id="${id}">
    <summary id="${id}-summary">${name}</summary>
    ${content}
  </details>`;
}

/** Shows text in backticks as code. */
export function withCode(text: string): Content {
  return text.split(/`([^`]+)`/).map((part, index) => (index % 2 === 0 ? part : html`<code>${part}</code>`));
}

/** Where the script shows why a form was refused. */
export const formError = html`<p class="error" role="alert"></p>`;

export function errorView(title: string, sentence: string, refreshMs?: number): View {
  const sections = html`<section id="error">
    <h1>${title}</h1>
    <p>${withCode(sentence)}</p>
  </section>`;
  return { title, sections, refreshMs };
}

export function layout({ title, sections, refreshMs }: View, isSignedIn: boolean): Html {
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content="light dark" />
        <title>${title} · cpr</title>
        <link rel="icon" href="/assets/icon.svg" />
        <link rel="stylesheet" href="/assets/page.css" />
        <link rel="stylesheet" href="/assets/clusters.css" />
        <script type="module" src="/assets/page.js"></script>
      </head>
      <body>
        <header>
          <nav aria-label="Main">
            <strong>cpr</strong>
            <a href="/">Clusters</a>
            ${isSignedIn && html`<form data-action="sign-out"><button class="link">Sign out</button></form>`}
          </nav>
        </header>
        <p id="without-script" class="card warning">
          Signing in, deciding and live progress do not work, because this page's script has not loaded.
          Reload the page, and check that JavaScript is enabled.
        </p>
        <p id="trouble" class="card warning" role="alert"></p>
        <p id="message" class="card healthy" role="status" tabindex="-1"></p>
        <p id="announcement" class="unseen" role="status"></p>
        <main data-refresh="${refreshMs}">${sections}</main>
      </body>
    </html>`;
}

export function statusOf({ outcome, paused, phase, storedAt }: RunState): { tone: Tone; text: string } {
  if (storedAt !== undefined) return { tone: 'critical', text: 'Stalled' };
  if (outcome)
    return { tone: tones[outcome.status] ?? 'warning', text: sentenceCase(labelOf(outcome.status)) };
  if (phase === 'blocked') return { tone: 'critical', text: 'A step failed' };
  if (paused) return { tone: 'warning', text: 'Paused' };
  if (phase === 'closed') return { tone: 'active', text: 'Finishing' };
  return { tone: phase === 'waiting-for-approval' ? 'warning' : 'active', text: sentenceCase(phases[phase]) };
}

export function statusBadge(state: RunState): Html {
  const { tone, text } = statusOf(state);
  return badge(tone, text);
}
