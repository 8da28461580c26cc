// Converts a progress record of formats 1 to 4, such as `{ step: 1, passed: ['a'], answers: { '1.0': 2 } }`.

import { attemptOf, type LessonProgress, type Progress } from '../../learner/progress.ts';
import { convertProgress, progressIn } from '../legacy/progress.ts';

export const oldProgress = (stored: object): LessonProgress =>
  convertProgress(progressIn({ 'drydock/lesson/any': JSON.stringify(stored) })[0]!);

export const oldAttempt = (stored: object): Progress => attemptOf(oldProgress(stored));
