import { expect, test } from 'vitest';
import { panelHeight } from './panel-height.ts';

const terminal = (inUse: boolean, upperNeeds: number) => panelHeight(600, { content: 'terminal', inUse, upperNeeds });

test('the layout does not follow the focus while both panes fit', () => {
  expect(terminal(true, 300)).toBe(terminal(false, 100));
});

test('the panel gives up exactly what the upper pane lacks', () => {
  expect([terminal(true, 370), terminal(false, 450)]).toEqual([230, 150]);
});

test('the pane in use wins when both do not fit, and the panel never disappears', () => {
  expect([terminal(true, Infinity), terminal(false, Infinity)]).toEqual([210, 132]);
});
