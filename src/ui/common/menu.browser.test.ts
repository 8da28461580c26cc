import { createRawSnippet } from 'svelte';
import { expect, test } from 'vitest';
import { render } from 'vitest-browser-svelte';
import Menu from './Menu.svelte';

const children = createRawSnippet(() => ({ render: () => '<span>Open</span>' }));
const item = (label: string, note: string) => ({ label, note, action() {} });

test('an item keeps the focus when its note changes, also beside one with the same label', async () => {
  const screen = await render(Menu, { label: 'Menu', children, items: [item('Lab', 'saved'), item('Lab', 'saved')] });
  await screen.getByRole('button', { name: 'Menu' }).click();
  const first = screen.getByRole('menuitem').first();
  await expect.element(first).toHaveFocus();
  await screen.rerender({ items: [item('Lab', 'not saved'), item('Lab', 'saved')] });
  await expect.element(first).toHaveTextContent('Lab not saved');
  expect(document.activeElement).toBe(first.element());
});
