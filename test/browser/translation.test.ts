// Svelte's blocks under each imitated translator, compared with a copy that is marked translate="no".
// The tests without the guard come first, because it cannot be removed.

import { flushSync, mount, unmount } from 'svelte';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { guardAgainstTranslators } from '../../src/ui/app/translation/guard.ts';
import Blocks from '../../src/ui/app/translation/testing/Blocks.svelte';
import { startTranslator, type TranslatorName, translatorNames, untranslated } from '../support/translator.ts';

document.documentElement.lang = 'en';

function show(translate: boolean) {
  const target = Object.assign(document.createElement('div'), { translate });
  document.body.append(target);
  const blocks = mount(Blocks, { target });
  flushSync();
  onTestFinished(async () => {
    await unmount(blocks);
    target.remove();
  });
  return { target, advance: () => flushSync(blocks.advance) };
}

async function translatePair(name: TranslatorName) {
  const [page, reference] = [show(true), show(false)];
  // A translator runs in a task of its own.
  await new Promise((resolve) => setTimeout(resolve));
  const translator = startTranslator(name);
  onTestFinished(translator.showOriginal);
  await translator.idle();
  return { page, reference, translator };
}

/** Ignores the order, which translators change. */
function contentOf(element: Element): string {
  const letters = [...untranslated(element.textContent ?? '').replace(/\s/g, '')];
  const classes = [...element.querySelectorAll('[class]')].map(({ className }) => className);
  return [...letters, ...classes].sort().join('');
}

/** The cases that are wrong after any of several updates. */
async function faultsUnder(name: TranslatorName): Promise<string[]> {
  const { page, reference, translator } = await translatePair(name);
  const faults = new Set<string>();
  for (let step = 0; step < 6; step++) {
    page.advance();
    reference.advance();
    await translator.idle();
    for (const expected of reference.target.querySelectorAll<HTMLElement>('[data-case]')) {
      const { case: title = '' } = expected.dataset;
      const actual = page.target.querySelector(`[data-case="${title}"]`);
      if (!actual || contentOf(actual) !== contentOf(expected)) faults.add(title);
    }
  }
  return [...faults];
}

test.each(translatorNames)('without the guard, %s breaks some blocks', async (name) => {
  expect(await faultsUnder(name)).not.toEqual([]);
});

describe('with the guard', () => {
  beforeAll(guardAgainstTranslators);

  // Safari comes first, because it is the hardest to detect.
  describe.each(translatorNames.toReversed())('under %s', (name) => {
    test('every block follows its state', async () => {
      expect(await faultsUnder(name)).toEqual([]);
    });

    test('changed text is translated again, once, and other text is left alone', async () => {
      const { page, translator } = await translatePair(name);
      const still = Object.assign(document.createElement('p'), { textContent: 'Never changes' });
      page.target.append(still);
      await translator.idle();
      const translation = still.firstChild;
      page.advance();
      await translator.idle();
      expect(page.target.querySelector('[data-case="text"]')?.textContent).toBe('Stép 1');
      expect(page.target.querySelector('code')?.textContent).toBe('web-1');
      expect(still.firstChild).toBe(translation);
      expect(still.textContent).toBe('Névér chángés');
      const { count } = translator;
      await translator.idle();
      expect(translator.count).toBe(count);
    });

    test('a link inside a sentence keeps its handler, and its focus when the sentence changes', async () => {
      const { page } = await translatePair(name);
      const link = page.target.querySelector('a');
      link?.focus();
      flushSync(() => link?.click());
      expect(link?.textContent).toBe('step 2');
      expect(document.activeElement).toBe(link);
    });
  });

  test("an extension's toolbar stays when the page adds to the body", async () => {
    const { translator } = await translatePair('chrome');
    // Like a translator, an extension has prototypes of its own.
    const frame = document.head.appendChild(document.createElement('iframe'));
    const world = frame.contentWindow as unknown as typeof globalThis;
    const [toolbar, popover] = [document.createElement('aside'), document.createElement('div')];
    onTestFinished(() => {
      for (const element of [frame, toolbar, popover]) element.remove();
    });
    world.Node.prototype.appendChild.call(document.body, toolbar);
    await translator.idle();
    document.body.append(popover);
    expect(toolbar.isConnected).toBe(true);
  });

  // Firefox reloads the page instead.
  test.each(['chrome', 'edge', 'safari'] as const)('"Show original" in %s leaves the current markup', async (name) => {
    const { page, reference, translator } = await translatePair(name);
    const advanceBoth = async () => {
      page.advance();
      reference.advance();
      await translator.idle();
    };
    const markup = () => page.target.innerHTML.replaceAll(' _msttexthash="1"', '');
    await advanceBoth();
    translator.showOriginal();
    await translator.idle();
    expect(markup()).toBe(reference.target.innerHTML);
    await advanceBoth();
    expect(markup()).toBe(reference.target.innerHTML);
  });
});
