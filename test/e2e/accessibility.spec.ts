// The automated checks behind docs/reference/accessibility.md. Titles begin with the WCAG 2.2 success criteria.

import { expect, type Locator, type Page } from '@playwright/test';
import { choose, ok, openPage, patiently, seeOnScreen } from './drydock.ts';
import { test } from './fixtures.ts';
import { storeLessons } from './learner-database.ts';
import { enterLesson, goToHash } from './lessons.ts';
import { smallCluster, withoutLinux } from './options.ts';
import { axeProblems, contrastRatio, hiddenFocusStops, sidewaysContent, textCutBySpacing } from './wcag-checks.ts';

const laptop = { width: 1366, height: 680 };
/** 1280 x 1024 at 400 % zoom. */
const zoomed = { width: 320, height: 256 };

test.use({ ...smallCluster, viewport: laptop });

let page: Page;
const region = (name: string) => page.getByRole('region', { name, exact: true });
const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
const showPane = (name: string) =>
  page.getByRole('navigation', { name: 'Panes' }).getByRole('button', { name }).click();
const sizeOf = async (locator: Locator) => (await locator.boundingBox()) ?? { width: 0, height: 0 };
const isPaused = () => page.evaluate(() => window.drydock.cluster?.conductor.state.paused);

/** Opens one page for the tests of a group. */
function sharePage(open: () => Promise<void>): void {
  test.describe.configure({ mode: 'serial' });
  test.beforeAll(async ({ browser }) => {
    page = await browser.newPage();
    await withoutLinux(page);
    await open();
  });
  test.beforeEach(() => page.setViewportSize(laptop));
  test.afterAll(() => page.close());
}

/** Polls, because the terminal follows a new size with a delay. */
async function expectToFit(scope: string): Promise<void> {
  await expect.poll(() => sidewaysContent(page, scope), scope).toEqual([]);
  await expect.poll(() => textCutBySpacing(page, scope), scope).toEqual([]);
}

test.describe('in a sandbox', () => {
  sharePage(async () => {
    // as releases without `singleKeys` stored it
    await page.addInitScript(() => (localStorage['drydock/layout'] ??= '{"left":0.3,"theme":"system"}'));
    await openPage(page);
    await ok(page, 'apply -f web.yaml');
  });

  test('2.4.1: the first Tab stops skip to the panes', async () => {
    await page.keyboard.press('Tab');
    await expect(page.getByRole('link', { name: 'Skip to the editor' })).toBeInViewport({ ratio: 1 });
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await expect(region('Cluster').locator(':focus')).toBeVisible();
    expect(new URL(page.url()).hash).toBe('');
  });

  test('1.4.3, 1.4.12, 2.5.8: both themes pass axe, and wider spacing cuts no text', async () => {
    await expect(button(/^Pod web .*Running/).first()).toBeVisible();
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      expect.soft(await axeProblems(page), colorScheme).toEqual([]);
    }
    await expectToFit('body');
  });

  test('1.4.11: field borders, links, focus rings and state colours have 3:1 on every background', async () => {
    const resolve = (token: string) =>
      page.evaluate((name) => {
        const probe = document.body.appendChild(document.createElement('i'));
        probe.style.color = `var(--${name})`;
        const { color } = getComputedStyle(probe);
        probe.remove();
        return color;
      }, token);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      const backgrounds = await Promise.all(['bg', 'surface', 'raised', 'sunken', 'accent-soft'].map(resolve));
      for (const token of ['line-field', 'accent', 'ink-3', 'ready', 'working', 'waiting', 'failed', 'ended', 'flag']) {
        const colour = await resolve(token);
        const lowest = Math.min(...backgrounds.map((background) => contrastRatio(colour, background)));
        expect.soft(lowest, `${token} in ${colorScheme}`).toBeGreaterThanOrEqual(3);
      }
    }
  });

  test('forced colours mark the selected tab and the focus', async () => {
    await page.emulateMedia({ forcedColors: 'active' });
    await expect(page.getByRole('tab', { name: 'Terminal', exact: true })).toHaveCSS('outline-style', 'solid');
    await expect(page.getByRole('tab', { name: 'Preview' })).toHaveCSS('outline-style', 'none');
    await button('Learn').press('Tab');
    await expect(button('Menu')).toHaveCSS('outline-style', 'dashed');
    await page.emulateMedia({ forcedColors: 'none' });
  });

  test('with reduced motion, a rollout animates nothing', async () => {
    await page.emulateMedia({ reducedMotion: 'reduce' });
    const seen = await page.evaluateHandle(() => {
      const targets = new Set<string>();
      const timer = setInterval(() => {
        for (const { effect } of document.getAnimations()) {
          const target = (effect as KeyframeEffect).target;
          const lasts = Number(effect?.getComputedTiming().activeDuration) > 10;
          if (lasts && target?.checkVisibility()) targets.add(target.outerHTML.slice(0, 120));
        }
      }, 20);
      return { targets, timer };
    });
    await ok(page, 'scale deployment web --replicas=4');
    await expect(button(/^Pod web .*Running/)).toHaveCount(4);
    const animated = await seen.evaluate(({ targets, timer }) => {
      clearInterval(timer);
      return [...targets];
    });
    expect(animated).toEqual([]);
  });

  test('2.5.7: a divider moves without dragging', async () => {
    const before = await sizeOf(region('Editor'));
    await page.getByRole('separator', { name: 'Editor width' }).click();
    await button('Move the divider right').click();
    await button('Move the divider right').click();
    await button('Move the divider left').click();
    expect((await sizeOf(region('Editor'))).width).toBeCloseTo(before.width + 64, 0);
    await page.keyboard.press('Escape');
    await expect(button('Move the divider left')).toBeHidden();
  });

  test('1.4.13: the pointer can move onto a definition, and Escape closes it', async () => {
    const definition = page.getByRole('tooltip');
    await button('Menu').focus();
    await region('Cluster').getByRole('button', { name: 'API server', exact: true }).hover();
    const box = (await definition.boundingBox())!;
    await page.mouse.move(box.x + 20, box.y + box.height / 2, { steps: 30 });
    await expect(definition).toBeVisible();
    await page.keyboard.press('Escape');
    await expect(definition).toBeHidden();
  });

  test('2.4.11: a menu closes when the focus leaves it', async () => {
    await button('Options').click();
    await expect(page.getByRole('menu').locator(':focus')).toBeVisible();
    await page.keyboard.press('End');
    await page.keyboard.press('Tab');
    await expect(page.getByRole('menu')).toBeHidden();
  });

  test('1.4.10: at 400 %, the menu and its dialogs fit', async () => {
    await page.setViewportSize(zoomed);
    await button('Menu').click();
    await expectToFit('[role="menu"]');
    await page.keyboard.press('Escape');
    for (const item of ['Help', 'Share this cluster', 'Sandboxes', 'Add-ons', 'Learn']) {
      await choose(page, 'Menu', item);
      await expect(page.getByRole('dialog').getByRole('heading').first()).toBeAttached();
      await expectToFit('dialog:modal');
      expect.soft(await hiddenFocusStops(page, 'dialog', 'Tab', 10), item).toEqual([]);
      await page.keyboard.press('Escape');
    }
  });

  test('1.4.10: at 400 %, the top bar and banners scroll away, and leave the window to a pane', async () => {
    await page.setViewportSize(zoomed);
    await page.evaluate(() => window.drydock.cluster?.faults.kill('node-1'));
    await expect(page.locator('.banners').getByRole('button').first()).toBeVisible();
    await expectToFit('.banners');
    await showPane('Timeline');
    await expect(region('Bottom panel')).toBeInViewport({ ratio: 0.99 });
    expect((await sizeOf(region('Bottom panel'))).height).toBe(zoomed.height);
    await button('Menu').focus();
    await expect(button('Menu')).toBeInViewport();
  });

  test('a fault and a diagnosis are both shown whole', async () => {
    await ok(page, `run stuck --image=nginx --overrides='{"spec":{"nodeSelector":{"disk":"ssd"}}}'`);
    await patiently(page.locator('.banners').getByText('Pod stuck:')).toBeVisible();
    const messages = page.locator('.banners p');
    await expect(messages).toHaveCount(2);
    for (const message of await messages.all()) await expect(message).toBeInViewport({ ratio: 0.99 });
  });

  test('2.1.4: single-key shortcuts stay off after a reload, and in the manual', async () => {
    const toggle = page.getByRole('switch', { name: 'Single-key shortcuts' });
    await toggle.press('p');
    await expect.poll(isPaused).toBe(true);
    await toggle.press('p');
    await expect.poll(isPaused).toBe(false);
    await toggle.press('Space');
    await page.reload();
    await expect(toggle).not.toBeChecked();
    await toggle.press('c');
    await expect(toggle).toBeFocused();
    await toggle.press('F6');
    await expect(toggle).not.toBeFocused();

    await page.goto('/docs/');
    const link = page.getByRole('link', { name: 'Open Drydock' });
    await link.press('/');
    await link.press('\\');
    await expect(link).toBeFocused();
    await expect(page.locator('.sidebar')).toHaveClass(/show/);
    await link.press('Control+k');
    await expect(page.getByRole('searchbox')).toBeFocused();
  });

  test('the manual has a title, passes axe, reflows and keeps its code untranslated', async () => {
    await page.goto('/docs/#/learning/user-guide');
    await expect(page.locator('article pre').first()).toHaveAttribute('translate', 'no');
    await expect(page).toHaveTitle('User guide · Drydock manual');
    expect.soft(await axeProblems(page)).toEqual([]);
    await page.setViewportSize(zoomed);
    await expect(page.locator('.sidebar')).not.toBeInViewport({ ratio: 0.5 });
    await expectToFit('article');
    await button('Show primary navigation').press('Enter');
    await expect(page.getByRole('searchbox')).toBeInViewport();
  });
});

test.describe('in a lesson', () => {
  sharePage(async () => {
    await page.goto('/#lessons');
    await patiently(button(/Your first Deployment/).first()).toBeVisible();
  });

  test('2.4.2: the title names the course, then the lesson', async () => {
    await expect(page).toHaveTitle(/^Course · Drydock/);
    expect.soft(await axeProblems(page)).toEqual([]);
    await enterLesson(page, () => goToHash(page, '#lesson/reconciliation/2'));
    await expect(page).toHaveTitle(/^Controllers and reconciliation · Drydock/);
    await patiently(button(/^Pod worker-\w+, Ready/)).toHaveCount(3);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      expect.soft(await axeProblems(page), colorScheme).toEqual([]);
    }
    await expectToFit('body');
  });

  test('2.4.7, 2.4.11: the docked task never hides the focus', async () => {
    const pane = '[data-pane="lesson"]';
    const task = page.getByRole('list', { name: 'Tasks' }).getByRole('listitem');
    await expect(task).toHaveCSS('position', 'sticky');
    // A hint makes the task taller.
    await task.getByLabel('Number of pods').fill('9');
    await page.keyboard.press('Enter');
    for (const height of [laptop.height, 500]) {
      await page.setViewportSize({ ...laptop, height });
      await region('Lesson text').focus();
      await region('Lesson text').evaluate((text) => text.scrollTo(0, 0));
      expect.soft(await hiddenFocusStops(page, pane), `forwards at ${height}`).toEqual([]);
      await task.getByLabel('Number of pods').focus();
      expect.soft(await hiddenFocusStops(page, pane, 'Shift+Tab'), `backwards at ${height}`).toEqual([]);
    }
  });

  test('1.4.10: at 400 %, the lesson, the editor and the terminal are usable', async () => {
    await page.setViewportSize(zoomed);
    const contents = {
      Lesson: region('Lesson text'),
      Editor: region('Editor').getByRole('textbox'),
      Terminal: page.locator('.xterm'),
    };
    for (const [name, content] of Object.entries(contents)) {
      await showPane(name);
      await expect.poll(async () => (await sizeOf(content)).height, name).toBeGreaterThanOrEqual(0.5 * zoomed.height);
      await expectToFit('body');
    }
    await contents.Terminal.click();
    await page.keyboard.type('kubectl get rs -o name\r');
    await seeOnScreen(page, /replicaset.apps\/worker/);
  });
});

test.describe('in an exam', () => {
  test.use({ viewport: zoomed });

  test('1.4.10: at 400 %, a paper with extra time leaves room for its task', async ({ page: examPage }) => {
    page = examPage;
    const task = `---\ntitle: A task\nsummary: One object.\nminutes: 2\ndomains: {ckad: environment}\nrevisit: probes\n---
## Task\n\nCreate a ConfigMap.\n\n- [ ] \`exists\` It exists.\n  - check: ConfigMap/settings in @{ns}\n`;
    await storeLessons(page, { 'a/lesson.md': task });
    await page.goto('/#exam/ckad/week-2/~');
    await page.getByLabel('50% extra time').check();
    await button('Start in a new cluster').click();
    await patiently(page.getByRole('timer')).toBeVisible();
    await expect(page.getByRole('heading', { name: 'Task 1' })).toBeFocused();
    expect((await sizeOf(page.locator('section.body[aria-label="Exam"]'))).height).toBeGreaterThanOrEqual(
      0.5 * zoomed.height,
    );
    await expect(page.getByRole('timer')).toBeInViewport({ ratio: 0.99 });
    await expect(page.getByText('Create a ConfigMap.')).toBeInViewport({ ratio: 0.99 });
    await expectToFit('body');
  });
});
