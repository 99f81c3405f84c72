import { launchChromium } from '../test/lab/support/browser.ts';

/** Photographs the page of a cluster whose recovery is waiting for approval. */
export async function photographCluster(link: string, path: string): Promise<void> {
  await using browser = await launchChromium();
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await page.goto(link);
  for (const text of ['Review the plan', 'What changed']) await page.getByText(text).waitFor();
  const finding = await page.locator('#finding-0').boundingBox();
  if (!finding) throw new Error(`${link} shows no finding.`);
  await page.screenshot({ path, clip: { x: 0, y: 0, width: 1280, height: finding.y + finding.height + 11 } });
}
