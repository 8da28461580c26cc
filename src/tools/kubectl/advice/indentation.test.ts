import { expect, test } from 'vitest';
import { findMistakes } from './index.ts';

const configMap = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: menus\ndata:\n';

test.each(['|', '>-'])('blames the unindented text of a block scalar (%s), and not its key', (style) => {
  expect(findMistakes(`${configMap}  dishes: ${style}\n  soup\n  salad\n`)).toMatchObject([
    { line: 7, message: `The lines of text after \`dishes: ${style}\` must be indented further than \`dishes\`.` },
  ]);
});

test('reindents a line that is also misspelled', () => {
  const pod = 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n    - name: web\n';
  expect(findMistakes(`${pod}       imagee: nginx\n      tty: true\n`)).toMatchObject([
    { line: 8, message: '`imagee` must be indented by 6 spaces, not 7.' },
  ]);
});

test('does not move a key out of a parent that has a comment', () => {
  const text = `${configMap.replace('data:', 'data: # settings')}  dishes: |\n  soup\n  salad\n`;
  expect(findMistakes(text)).toMatchObject([{ line: 7 }]);
});
