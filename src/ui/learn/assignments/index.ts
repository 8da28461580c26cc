// The components that an assignment's lesson loads on demand, as one chunk.

export { default as Assignment } from './Assignment.svelte';
export { default as StageTest } from './StageTest.svelte';
export { AssignmentTests } from './tests.svelte.ts';
