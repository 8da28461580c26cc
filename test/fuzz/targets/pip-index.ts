// A project's page in a Python index, as HTML (PEP 503) or JSON (PEP 691).

import assert from 'node:assert';
import { pick, type Random } from '../../../src/base/env/random.ts';
import { packageRefusal } from '../../../src/base/lib/http/package-registries.ts';
import { isUsableWheel, parseProjectPage, versionOf } from '../../../src/package-managers/pip-index/files.ts';
import { mutateText } from '../mutate.ts';
import type { FuzzTarget } from '../target.ts';

const base = 'https://pypi.org/simple/lib/';
const filenames = ['lib-1.0.tar.gz', 'lib-1.0-py2.py3-none-any.whl', 'lib-2.0-cp313-cp313-manylinux2014_i686.whl'];
const tokens = [
  '<a ',
  '<a "',
  `<a '"`,
  '>',
  '=',
  '&#x',
  '&constructor;',
  '%',
  '#',
  '?',
  '/',
  '//',
  '[',
  '-1',
  '.0',
  'a',
];
const oddValues = [null, 1, true, [], {}, '', 'http://[', '//other.invalid/lib-1.zip', { sha256: 1 }];

const htmlPage = () =>
  filenames.map((name) => `<a data-requires-python="&gt;=3.9" href="../${name}#sha256=ab">${name}</a><br>`).join('\n');

function jsonPage(random: Random): string {
  const orOdd = (value: unknown) => (random.next() < 0.1 ? pick<unknown>(random, oddValues) : value);
  const files = filenames.map((name) =>
    orOdd({ filename: orOdd(name), url: orOdd(name), hashes: orOdd({ sha256: 'ab' }), yanked: orOdd(false) }),
  );
  return JSON.stringify({ files: orOdd(files) });
}

export default {
  generate(random) {
    const page = random.next() < 0.5 ? htmlPage() : jsonPage(random);
    return random.next() < 0.8 ? mutateText(random, page, tokens) : page;
  },

  run(page) {
    for (const file of parseProjectPage(page, base)) {
      assert.equal(packageRefusal(new URL(file.url)), undefined);
      assert(versionOf(file) !== '' && !file.filename.includes('/'));
      assert(['string', 'undefined'].includes(typeof file.hashes.sha256));
      assert(!isUsableWheel(file) || file.filename.endsWith('.whl'));
    }
  },
} satisfies FuzzTarget<string>;
