// The wording of test results in the page.

export { failureTitle, lineOf, maxSeed, roundScore } from '../../../lessons/assignment-grading/outcome.ts';

export const formatSeconds = (milliseconds: number): string => `${(milliseconds / 1000).toFixed(1)} s`;
