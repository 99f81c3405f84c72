import { launchChromium } from '../test/lab/support/browser.ts';

const phone = { width: 390, height: 780 };
const GAP = 24;

/**
 * Photographs a waiting run on the approval page, calls `approve`, photographs its progress, and writes the three
 * screens side by side to `path`.
 */
export async function photographPhone<T>(
  { link, cluster, path }: { link: string; cluster: string; path: string },
  approve: () => Promise<T>,
): Promise<T> {
  await using browser = await launchChromium();
  const page = await browser.newPage({ viewport: phone });
  await page.goto(link);
  const screens = [await page.screenshot()];
  await page.getByLabel('Your name').fill('oncall');
  await page.getByLabel('To approve').fill(cluster);
  await page.evaluate("document.getElementById('dangerous').scrollIntoView(); scrollBy(0, -16)");
  screens.push(await page.screenshot());
  const approved = approve();
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.getByText(/^[3-9] of \d+ steps done/).waitFor({ timeout: 120_000 });
  await page.evaluate('scrollTo(0, 0)');
  screens.push(await page.screenshot());

  const viewport = { width: 3 * (phone.width + 2) + 2 * GAP, height: phone.height + 2 };
  const sheet = await browser.newPage({ viewport });
  const style = `width: ${phone.width}px; border: 1px solid #8c959f; border-radius: 16px`;
  const images = screens.map(
    (png) => `<img style="${style}" src="data:image/png;base64,${png.toString('base64')}">`,
  );
  await sheet.setContent(`<body style="margin: 0; display: flex; gap: ${GAP}px">${images.join('')}</body>`);
  await sheet.screenshot({ path, omitBackground: true });
  return await approved;
}
