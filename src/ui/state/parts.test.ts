import { expect, test } from 'vitest';
import { addressOf, partsIn, viewIn } from './parts.ts';

test('shows the parts named in the URL, or all if none is valid', () => {
  const all = partsIn('');
  expect(all).toContain('editor');
  expect(partsIn('?show=terminal,%20picture')).toEqual(['picture', 'terminal']);
  expect(partsIn('?show=bar,picture,<b>')).toEqual(['bar', 'picture']);
  for (const query of ['?show=', '?show=bar', '?show=nothing', '?other=picture']) expect(partsIn(query)).toEqual(all);
  expect(addressOf('http://localhost/a/?x=1#sandbox=b', ['picture'])).toBe(
    'http://localhost/a/?show=picture#sandbox=b',
  );
  expect(addressOf('http://localhost/a/?show=picture', all)).toBe('http://localhost/a/');
});

test('a view stands for the cluster pane, in an embedded and in a whole page', () => {
  expect(partsIn('?show=raft,terminal')).toEqual(['picture', 'terminal']);
  expect(viewIn('?show=terminal,raft,keys')).toBe('raft');
  for (const query of ['', '?show=picture', '?show=constructor']) expect(viewIn(query)).toBe('cluster');
  const { search } = new URL(addressOf('http://localhost/', partsIn(''), 'objects'));
  expect([partsIn(search), viewIn(search)]).toEqual([partsIn(''), 'objects']);
});
