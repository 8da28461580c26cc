import { expect, test } from 'vitest';
import { withImporters } from './imports.ts';

test('importers are found through every form of import except that of a type', () => {
  const sources = {
    'src/index.ts': "export {\n  data,\n} from './lib/raw.ts';",
    'src/lib/raw.ts': "import data from '../data.yaml?raw';",
    'src/lazy.ts': "await import('./index.ts');",
    'src/effect.ts': "import './lazy.ts';",
    'src/cycle.ts': "import './effect.ts';\nimport './cycle.ts';",
    'src/reader.ts': "readFileSync(new URL('./data.yaml', import.meta.url));",
    'src/types.ts': "import type {\n  Data,\n} from './index.ts';",
  };
  const { 'src/types.ts': _, ...importers } = sources;
  expect(withImporters(new Map(Object.entries(sources)), ['src/data.yaml'])).toEqual(
    ['src/data.yaml', ...Object.keys(importers)].sort(),
  );
});
