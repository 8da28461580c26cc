// Takes the lessons in Chromium on Linux nodes, one after another in one cluster, and saves a screenshot of each step.
// Also reports whether what each step refers to is in view.
//
//   npm run build && npm run image         prerequisites
//   npm run lessons:walk                   all lessons, entering the solution's commands and answers
//   npm run lessons:walk -- probes etcd    the lessons with these ID prefixes, in this order
//   npm run lessons:walk -- --by=mouse     presses the text's run buttons first, and applies files from the editor
//   npm run lessons:walk -- --quick        only the in-view report: hollow nodes, "Show me" and no screenshots
//   WALK_DIST=/tmp/dist WALK_OUT=/tmp/out  the build to open, and the directory for screenshots and logs

import { join } from 'node:path';
import { chromium, type Page } from '@playwright/test';
import { type Plugin, preview } from 'vite';
import { chromiumArgs, chromiumPath, headlessChromiumPath } from '../../scripts/lib/browsers.ts';
import { lessonFolders, selectLessons } from '../../scripts/lib/lesson-folders.ts';
import { Tally } from '../../scripts/lib/tally.ts';
import { eventually } from '../support/eventually.ts';
import { outputFolder } from '../support/screenshot.ts';
import { InViewShares } from './in-view/check.ts';
import { walkLesson } from './walk-lesson.ts';

const words = process.argv.slice(2).filter((arg) => !arg.startsWith('--'));
const byMouse = process.argv.includes('--by=mouse');
const quick = process.argv.includes('--quick');
const out = process.env.WALK_OUT ?? join(outputFolder, 'lessons');
const unknown = words.find((word) => selectLessons([word]).length === 0);
if (unknown) throw new Error(`no lesson's name begins with ${unknown}`);
const ids = words.length === 0 ? lessonFolders() : words.flatMap((word) => selectLessons([word]));

const tally = new Tally();
const shares = new InViewShares();

/** Without the node image, all nodes are hollow, including those of a lesson's own cluster. */
const hideNodeImage: Plugin = {
  name: 'hide-node-image',
  configurePreviewServer({ middlewares }) {
    middlewares.use('/node', (_, response) => void response.writeHead(404).end());
  },
};

const server = await preview({
  ...(quick ? { configFile: false as const, plugins: [hideNodeImage] } : {}),
  logLevel: 'error',
  build: { outDir: process.env.WALK_DIST ?? 'dist' },
  preview: { port: Number(process.env.WALK_PORT ?? 0), host: '127.0.0.1' },
});
const browser = await chromium.launch({
  executablePath: quick ? headlessChromiumPath : chromiumPath,
  args: chromiumArgs,
});

async function openPage(): Promise<Page> {
  const context = await browser.newContext({
    viewport: { width: 1366, height: 680 },
    reducedMotion: 'reduce',
    serviceWorkers: quick ? 'block' : 'allow',
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  context.setDefaultTimeout(60_000);
  // tsx wraps functions in its __name helper, which the page lacks.
  await context.addInitScript('globalThis.__name = (value) => value');
  const page = await context.newPage();
  page.on('pageerror', (error) => console.log(`       page error: ${error.message}`));
  page.on('dialog', (dialog) => void dialog.accept());
  await page.goto(server.resolvedUrls?.local[0] as string);
  await eventually(page, () => page.getByText('2 nodes ready', { exact: true }).isVisible(), 300);
  return page;
}

try {
  let page = await openPage();
  for (const id of ids) {
    const { passed } = tally;
    await walkLesson(page, id, { tally, out, byMouse, quick, shares });
    shares.print(id);
    // An unfinished lesson leaves its objects behind.
    if (quick && tally.passed === passed && id !== ids.at(-1)) {
      await page.context().close();
      page = await openPage();
    }
  }
} finally {
  await browser.close();
  await server.close();
}
shares.print();
process.exitCode = tally.finish();
