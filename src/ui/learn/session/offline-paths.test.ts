import { afterEach, expect, test, vi } from 'vitest';
import { OfflineContent, type OfflineFile, type OfflineNeeds } from '../../../cluster/browser/offline-content.ts';
import { importedLessons } from '../../../cluster/storage/learner/imported-lessons.ts';
import { stubBrowser, unstubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { openPage } from '../../../cluster/storage/testing/page.ts';
import { recordsOf } from '../../../lessons/format/imported.ts';
import { keepPathsSaved } from './offline-paths.ts';

afterEach(() => {
  vi.restoreAllMocks();
  return unstubBrowser();
});

const lesson = `---
title: Lab
summary: A database.
minutes: 1
---
## Start it

- [ ] \`ready\` Run a pod with the image \`postgres:17\`.
  - check: Pod/db
`;

test('a visit saves the imported lessons again if they were chosen', async () => {
  stubBrowser();
  await openPage();
  await importedLessons.change(() => recordsOf({ 'lab/lesson.md': lesson }));
  const saved: string[] = [];
  const content: Partial<OfflineContent> = {
    index: async () => undefined,
    filesFor: async ({ images }: OfflineNeeds) => images.map((name): OfflineFile => ({ kind: 'blob', name, size: 1 })),
    chosen: async <Name>() => ['imported' as Name],
    save: async (files) => void saved.push(...files.map(({ name }) => name)),
    missing: async () => [],
  };
  vi.spyOn(OfflineContent, 'open').mockResolvedValue(content as OfflineContent);

  await keepPathsSaved('https://site.test/', true);
  expect(saved).toContain('postgres:17');
}, 60_000);
