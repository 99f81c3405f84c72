// The server renders everything. This script submits forms, talks to the passkey, and keeps an open page current.

const main = /** @type {HTMLElement} */ (document.querySelector('main'));

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

byId('without-script').remove();

/** The name, role and attestation of a passkey that is not yet tested. */
let enrollment = {};

/** @type {Record<string, (fields: Record<string, unknown>, form: HTMLFormElement) => Promise<void>>} */
const actions = {
  async 'sign-in'() {
    await postSigned('/sign-in', {});
    location.reload();
  },
  async 'sign-out'() {
    await post('/sign-out', {});
    location.reload();
  },
  async decide(fields, form) {
    const { sentence } = await postSigned(location.pathname, fields);
    form.reset();
    await refresh({ hasAnswered: true });
    if (main.dataset.refresh) byId('message').textContent = sentence;
    byId('message').focus();
    scrollTo(0, 0);
  },
  async enroll(fields, form) {
    const { create } = await post('/enroll', fields);
    const user = { ...create.user, id: decode(create.user.id) };
    const publicKey = { ...create, user, challenge: decode(create.challenge) };
    const { response } = await askPasskey('create', publicKey);
    enrollment = { ...fields, attestation: encode(response.attestationObject) };
    form.hidden = true;
    byId('created').hidden = false;
    byId('test-passkey').focus();
  },
  // A separate tap, because a browser may allow only one passkey prompt for each.
  async 'test-passkey'(_fields, form) {
    const { line } = await postSigned('/enroll', enrollment);
    byId('line').textContent = line;
    form.hidden = true;
    byId('enrolled').hidden = false;
    byId('line').focus();
  },
  async copy({ line }) {
    await navigator.clipboard.writeText(String(line));
    byId('message').textContent = 'Copied.';
  },
};

document.addEventListener('submit', (event) => {
  const form = /** @type {HTMLFormElement} */ (event.target);
  const action = actions[form.dataset.action ?? ''];
  if (!action) return;
  event.preventDefault();
  if (form.ariaBusy === 'true') return;
  const error = form.querySelector('.error') ?? byId('trouble');
  error.textContent = byId('trouble').textContent = '';
  form.ariaBusy = 'true';
  action(Object.fromEntries(new FormData(form, event.submitter)), form)
    .catch((/** @type {Error} */ { message }) => (error.textContent = message))
    .finally(() => (form.ariaBusy = 'false'));
});

/** @param {string} path @param {object} body */
async function post(path, body) {
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  };
  const unknown = 'so it is unknown whether this arrived. Reload the page to see.';
  const response = await fetch(path, request).catch(() => {
    throw new Error(`The server did not answer, ${unknown}`);
  });
  // Anything else is a proxy's own error page or login form.
  if (!response.headers.has('cpr-response'))
    throw new Error(`A proxy answered instead of the server (HTTP ${response.status}), ${unknown}`);
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** Posts again with an assertion if the server asks for one. @param {string} path @param {object} body */
async function postSigned(path, body) {
  const { sign, resend, ...answer } = await post(path, body);
  if (!sign) return answer;
  for (const allowed of sign.allowCredentials) allowed.id = decode(allowed.id);
  const { id, response } = await askPasskey('get', { ...sign, challenge: decode(sign.challenge) });
  const parts = ['authenticatorData', 'clientDataJSON', 'signature'].map((name) => [
    name,
    encode(response[name]),
  ]);
  return post(path, { ...body, ...resend, assertion: { id, ...Object.fromEntries(parts) } });
}

/** @param {'create' | 'get'} method @param {any} publicKey @returns {Promise<any>} */
async function askPasskey(method, publicKey) {
  if (!window.PublicKeyCredential)
    throw new Error(
      "This browser has no passkeys. Open the link in your phone's own browser, not inside an app.",
    );
  return navigator.credentials[method]({ publicKey }).catch((/** @type {Error} */ { message }) => {
    throw new Error(`The passkey was not used, and nothing was sent. The browser says: ${message}`);
  });
}

/** @param {string} text */
function decode(text) {
  return Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (byte) => byte.charCodeAt(0));
}

/** @param {ArrayBuffer} buffer */
function encode(buffer) {
  const base64 = btoa(String.fromCharCode(...new Uint8Array(buffer)));
  return base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** Each section as the server sent it, before the user typed in it or opened it. */
const sent = new WeakMap([...main.children].map((section) => [section, section.outerHTML]));
let updatedAt = new Date();
let newestLoad = 0;
let hasWarned = false;

/**
 * Unlike `fetch`, this parses the document without an API that the Content Security Policy forbids.
 * @returns {Promise<{ status: number, page: Document | null }>} Without a page if only a proxy answered.
 */
async function load() {
  const request = Object.assign(new XMLHttpRequest(), { responseType: 'document', timeout: 30_000 });
  request.open('GET', location.href);
  request.send();
  await new Promise((resolve) => request.addEventListener('loadend', resolve));
  return {
    status: request.status,
    page: request.getResponseHeader('cpr-response') ? request.responseXML : null,
  };
}

async function refresh({ hasAnswered = false } = {}) {
  const thisLoad = ++newestLoad;
  const { status, page } = await load();
  if (thisLoad !== newestLoad) return;
  const next = page?.querySelector('main');
  if (!page || !next || status >= 500) return warnOutdated(page);
  if (hasAnswered) return update(page, next);
  // A form that is being sent stays, so that it can show the answer.
  if (main.querySelector('[aria-busy="true"]')) return;
  if (!asksSomethingElse(next)) return update(page, next);
  // Never put a new question under a finger that is about to answer the old one.
  main.dataset.refresh = '';
  for (const button of main.querySelectorAll('button')) button.disabled = true;
  warn('The run is now waiting for a different decision. Reload the page to review it.');
}

/** @param {HTMLElement} next */
function asksSomethingElse(next) {
  const [asked, asking] = [main, next].map((each) =>
    each.querySelector('#decision')?.getAttribute('data-request'),
  );
  return Boolean(asked && asking && asked !== asking);
}

/** @param {Document} page @param {HTMLElement} next */
function update(page, next) {
  if (hasWarned) byId('trouble').textContent = '';
  hasWarned = false;
  updatedAt = new Date();
  // The title has the run's status. When that changes, the answer to the last decision is out of date.
  if (document.title !== page.title) {
    byId('announcement').textContent = document.title = page.title;
    byId('message').textContent = '';
  }
  main.dataset.refresh = next.dataset.refresh;
  show([...next.children]);
}

/** @param {Document | null} errorPage */
function warnOutdated(errorPage) {
  const why = errorPage?.querySelector('#error p')?.textContent ?? 'The server is not responding.';
  warn(`Not updated since ${updatedAt.toISOString().slice(11, 19)} UTC. ${why}`);
}

/** @param {string} text */
function warn(text) {
  hasWarned = true;
  if (byId('trouble').textContent !== text) byId('trouble').textContent = text;
}

/** Replaces only the sections that have changed, and keeps the focus and what is unfolded. @param {Element[]} sections */
function show(sections) {
  const focused = document.activeElement?.id;
  const unfolded = [...main.querySelectorAll('details[open]')].map(({ id }) => id);
  const wanted = sections.map((section) => {
    const same = [...main.children].find((shown) => sent.get(shown) === section.outerHTML);
    if (!same) sent.set(section, section.outerHTML);
    return same ?? section;
  });
  for (const gone of [...main.children].filter((shown) => !wanted.includes(shown))) {
    // Someone whose decision was refused must still learn why.
    const refusal = gone.querySelector('.error')?.textContent;
    if (refusal) byId('trouble').textContent = refusal;
    gone.remove();
  }
  for (const [index, section] of wanted.entries())
    if (main.children[index] !== section) main.insertBefore(section, main.children[index] ?? null);
  for (const id of unfolded) document.getElementById(id)?.setAttribute('open', '');
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
}

document.addEventListener('visibilitychange', () => {
  if (!document.hidden && main.dataset.refresh) void refresh();
});

async function keepCurrent() {
  while (main.dataset.refresh) {
    await new Promise((resolve) => setTimeout(resolve, Number(main.dataset.refresh)));
    if (!document.hidden && main.dataset.refresh) await refresh();
  }
}

void keepCurrent();
