// Monaco's API. Import it only from here: the first call fixes Monaco's set of services, so its features must be
// registered before that, whichever chunk runs first.

import 'monaco-editor/features/register.all';

export * from 'monaco-editor/editor';
