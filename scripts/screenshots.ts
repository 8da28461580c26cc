// npm run docs:screenshots: drives the built page (npm run image, npm run build) and writes the README's animation and
// the user guide's screenshots to docs/screenshots. Selectors are structural, so rewording a label does not break them.

import { mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { chromium, type Page } from '@playwright/test';
import { PNG } from 'pngjs';
import { parseFlags } from '../src/cli/dispatch.ts';
import { readPageFlags, openPage as servePage } from '../src/cli/page.ts';
import { runAcrossRacks } from '../test/e2e/across-racks.ts';
import { choose, ok, openPage, seeOnScreen, waitFor } from '../test/e2e/drydock.ts';
import { chromiumArgs, chromiumPath } from './lib/browsers.ts';

type Palette = number[][];

// gifenc ships no type declarations.
const gifenc = createRequire(import.meta.url)('gifenc') as {
  quantize(rgba: Uint8Array, colours: number): Palette;
  applyPalette(rgba: Uint8Array, palette: Palette): Uint8Array;
  GIFEncoder(): {
    writeFrame(pixels: Uint8Array, width: number, height: number, options: object): void;
    finish(): void;
    bytes(): Uint8Array;
  };
};

const root = join(import.meta.dirname, '..');
const directory = join(root, 'docs', 'screenshots');
const viewport = { width: 1440, height: 900 };
const animationSteps = 10;
const frameMs = 1800;

function save(name: string, bytes: Uint8Array): void {
  writeFileSync(join(directory, name), bytes);
  console.log(`${name}: ${Math.round(bytes.length / 1000)} kB`);
}

/** Encodes PNGs of one size as a looping GIF. Unchanged pixels are transparent, which compresses well. */
function encodeGif(screenshots: Buffer[]): Uint8Array {
  const frames = screenshots.map((bytes) => PNG.sync.read(bytes));
  const colours = gifenc.quantize(new Uint8Array(Buffer.concat(frames.map(({ data }) => data))), 127);
  const transparentIndex = colours.length;
  const gif = gifenc.GIFEncoder();
  let previous: Uint8Array | undefined;
  for (const { data, width, height } of frames) {
    const pixels = gifenc.applyPalette(new Uint8Array(data), colours);
    const changed = pixels.map((colour, index) => (colour === previous?.[index] ? transparentIndex : colour));
    const options = previous ? { transparent: true, transparentIndex } : { palette: [...colours, [0, 0, 0]] };
    // Disposal method 1 leaves a frame in place under the next one.
    gif.writeFrame(changed, width, height, { ...options, delay: frameMs, dispose: 1 });
    previous = pixels;
  }
  gif.finish();
  return gif.bytes();
}

const pane = 'main section[aria-label="Cluster"]';

async function showView(page: Page, title: string): Promise<void> {
  const tab = page.locator('button.view', { hasText: title });
  await ((await tab.isVisible()) ? tab.click() : choose(page, 'More views', title));
}

/** With `extend`, also captures everything below the element and to its right. */
async function capture(page: Page, selector = 'body', extend = selector === pane): Promise<Buffer> {
  await page.mouse.move(0, 0);
  // The view follows the cluster through watches and polling, and has no signal for being up to date.
  await page.waitForTimeout(1500);
  const box = await page.locator(selector).boundingBox();
  if (!box) throw new Error(`${selector} is not visible`);
  return page.screenshot({ animations: 'disabled', clip: extend ? { ...box, ...viewport } : box });
}

/** Waits for a pending step. If none comes, only a timer is pending, such as a probe's, so the clock has to run. */
async function waitForStep(page: Page): Promise<void> {
  const step = page.locator('#bench-timeline li.next');
  await step.waitFor({ timeout: 8000 }).catch(async () => {
    // Clicked in the page, because the button disappears as soon as a step arrives.
    await page.evaluate(() => document.querySelector<HTMLElement>('#bench-timeline .due button')?.click());
    await step.waitFor();
  });
}

async function overview(page: Page): Promise<void> {
  await page.locator('.guide .icon-btn').click();
  await ok(page, 'apply -f web.yaml');
  await ok(page, 'rollout status deployment/web');
  await page.locator('#bench-terminal').click();
  await page.keyboard.type('kubectl get deployments,pods,services\n');
  await seeOnScreen(page, /service\/web/);
  // Until Monaco has loaded, the editor shows plain text.
  await page.locator('.monaco-editor .view-line').first().waitFor({ timeout: 60_000 });
  await page.addStyleTag({ content: 'header :is(p.optional, .slowed) { display: none !important }' });
  save('overview.png', await capture(page));
}

async function learn(page: Page): Promise<void> {
  await page.locator('header button.learn').click();
  await page.getByRole('searchbox').waitFor();
  save('learn.png', await capture(page));
  await page.goBack();
}

async function views(page: Page): Promise<void> {
  for (const title of ['Objects', 'Sequence', 'Scheduling', 'Raft']) {
    await showView(page, title);
    save(`${title.toLowerCase()}.png`, await capture(page, pane, false));
    await showView(page, 'Cluster');
  }
}

async function rollout(page: Page): Promise<void> {
  const frames: Buffer[] = [];
  await showView(page, 'Objects');
  await page.locator('#bench-tab-timeline').click();
  await page.keyboard.press('p');
  await page.waitForFunction(() => window.drydock.cluster?.conductor.state.paused);
  // Not awaited: the write is the first step.
  await page.evaluate(() => void window.drydock.kubectl('set image deployment/web nginx=nginx:1.26'));
  while (frames.length < animationSteps) {
    await waitForStep(page);
    frames.push(await capture(page, pane));
    await page.evaluate(() => window.drydock.cluster?.conductor.step());
  }
  await page.evaluate(() => window.drydock.cluster?.conductor.resume());
  frames.push(await capture(page, pane));
  await ok(page, 'rollout status deployment/web');
  await waitFor(page, 'get pods -o name', (names) => names.trim().split('\n').length === 2);
  frames.push(await capture(page, pane));
  save('rollout.gif', encodeGif(frames));
  await showView(page, 'Cluster');
}

async function faults(page: Page): Promise<void> {
  await page.locator('button.break').click();
  save('faults.png', await capture(page, 'dialog[open]'));
  await page.keyboard.press('Escape');
}

async function diagnosis(page: Page): Promise<void> {
  await ok(page, 'run api --image=nginx:1.161');
  await page.locator('button.pod.failed').click();
  await page.locator('#inspector-why').click();
  save('diagnosis.png', await capture(page, pane));
}

async function network(page: Page): Promise<void> {
  await page.goto('/?cluster=racks');
  await runAcrossRacks(page);
  await page.evaluate(() => window.drydock.shell('trace client http://web'));
  await page.locator('button.hop.tunnelled').first().click();
  save('network.png', await capture(page, pane, false));
}

const { host, port, outside } = readPageFlags(parseFlags(['--offline', '--port=0']));
const site = await servePage({ directory: join(root, 'dist'), host, port, outside });
const browser = await chromium.launch({
  executablePath: chromiumPath,
  // Greyscale antialiasing needs far fewer colours.
  args: [...chromiumArgs, '--disable-lcd-text'],
});
try {
  const page = await browser.newPage({ baseURL: site.url, viewport, colorScheme: 'light', reducedMotion: 'reduce' });
  mkdirSync(directory, { recursive: true });
  await openPage(page);
  for (const scene of [overview, learn, views, rollout, faults, diagnosis, network]) await scene(page);
} finally {
  await browser.close();
  await site.close();
}
