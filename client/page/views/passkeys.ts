import { type Html, html } from './html.ts';
import { formError, type View } from './layout.ts';

export function signInForm(): Html {
  return html`<form data-action="sign-in">
    ${formError}
    <button class="primary">Sign in with a passkey</button>
    <p class="quiet">No passkey yet? <a href="/enroll">Create one</a>.</p>
  </form>`;
}

/** Shown at the requested address, so that a link from a notification still leads to its run. */
export function signInView(): View {
  const sections = html`<section id="sign-in">
    <h1>Sign in</h1>
    <p>Signing in shows your clusters and their recoveries. It approves nothing.</p>
    ${signInForm()}
  </section>`;
  return { title: 'Sign in', sections };
}

export function enrollView(): View {
  const sections = html`<section id="enroll">
    <h1>Create a passkey</h1>
    <p>The passkey has no access until an administrator adds it to an allowed-signers file.</p>
    <form data-action="enroll">
      <label for="name">Your name in the allowed-signers file</label>
      <input
        id="name"
        name="name"
        required
        maxlength="320"
        autocomplete="email"
        autocapitalize="none"
        spellcheck="false"
        placeholder="anna@example.com"
        aria-describedby="same-name"
      />
      <p id="same-name" class="quiet">
        If you already have a key there, use exactly that name, so that you count as one approver.
      </p>
      ${formError}
      <div class="choice stacked">
        <button class="primary" name="role" value="approver">Create a passkey</button>
        <p>Lets you approve plans and decide about failed steps.</p>
      </div>
      <div class="choice stacked">
        <button name="role" value="reader">Create a read-only passkey</button>
        <p>Lets you see clusters and recoveries, but decide nothing.</p>
      </div>
    </form>
    <form id="created" data-action="test-passkey" hidden>
      <p id="why-test">The passkey was created. Use it once, to check that its signatures can be verified.</p>
      ${formError}
      <button id="test-passkey" class="primary" aria-describedby="why-test">Test the passkey</button>
    </form>
    <form id="enrolled" data-action="copy" hidden>
      <label for="line">Send this line to your administrator</label>
      <textarea id="line" name="line" rows="9" readonly></textarea>
      <p class="quiet">
        It is a public key, and it is shown only now. Once it is added, <a href="/">sign in</a>.
      </p>
      ${formError}
      <button class="primary">Copy the line</button>
    </form>
  </section>`;
  return { title: 'Create a passkey', sections };
}
