// Shows the teacher's board when the URL has `?board`.

import { mount } from 'svelte';
import type { LessonCatalog } from '../session/catalog.ts';
import Board from './Board.svelte';
import { ClassBoard } from './class-board.svelte.ts';

export function showBoard(target: HTMLElement, lessons: LessonCatalog): void {
  document.title = 'Class progress · Drydock';
  mount(Board, { target, props: { board: new ClassBoard(lessons) } });
}
