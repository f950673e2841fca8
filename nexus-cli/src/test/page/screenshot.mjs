// Saves the overview of the running quickstart cluster as the README's picture. See docs/development/testing.md#the-quickstart.

import { fileURLToPath } from "node:url";
import { launchChromium } from "./browser.mjs";

const PICTURE = fileURLToPath(new URL("../../../../docs/images/status-page.png", import.meta.url));

const browser = await launchChromium();
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 1200 } });
  await page.goto("http://127.0.0.1:9001/");
  await page.locator("#pools tbody tr").first().waitFor();
  await page.locator("#heard", { hasText: "up for" }).waitFor();
  await page.getByText("Loading").filter({ visible: true }).first().waitFor({ state: "hidden" });
  const pools = await page.locator("#pools").boundingBox();
  await page.screenshot({ path: PICTURE, clip: { x: 0, y: 0, width: 1280, height: pools.y + pools.height } });
} finally {
  await browser.close();
}
