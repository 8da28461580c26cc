import { afterEach, expect, test, vi } from 'vitest';
import { manualUrl } from './manual.ts';

afterEach(() => void vi.unstubAllGlobals());

test.each([
  ['the page', 'document', { baseURI: 'https://a.test/lab/?show=editor' }, 'https://a.test/lab/'],
  ['a built worker', 'location', new URL('https://a.test/lab/assets/worker-1.js'), 'https://a.test/lab/'],
  ['a worker of the dev server', 'location', new URL('http://a.test/src/ui/a.ts?worker_file'), 'http://a.test/'],
])('links to the site from %s', (_, global, value, site) => {
  vi.stubGlobal(global, value);
  expect(manualUrl('reference/helm.md#differences')).toBe(`${site}docs/#/reference/helm?id=differences`);
  expect(manualUrl('README.md')).toBe(`${site}docs/#/`);
});

test('gives the path in the repository outside a browser', () => {
  expect(manualUrl('reference/helm.md#differences')).toBe('docs/reference/helm.md#differences');
});
