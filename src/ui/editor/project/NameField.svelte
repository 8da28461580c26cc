<!-- Names a new file or folder, or renames one, in place. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { absolute } from '../../../base/files/path.ts';
  import { useFeatures } from '../../state/features.ts';
  import { Operations } from './operations.ts';
  import type { ProjectState } from './state.svelte.ts';

  interface Props {
    project: ProjectState;
    folder: string;
    /** Relative to `folder`. Empty for a new entry. */
    name: string;
    isFolder?: boolean;
    /** `path` is undefined if the user cancelled. */
    ondone: (path: string | undefined, byKey: boolean) => void;
  }
  let { project, folder, name, isFolder = false, ondone }: Props = $props();
  const { files } = useFeatures();
  const operations = new Operations(files);
  const current = untrack(() => (name ? absolute(name, folder) : undefined));
  let typed = $state(untrack(() => name));
  const fileExtension = /\.[a-z]\w*$/i;
  /** Only the stem is selected at first, so typing a whole name repeats the extension. */
  const chosen = $derived.by(() => {
    const text = typed.trim();
    if (isFolder || typed === name) return text;
    const extension = fileExtension.exec(name)?.[0];
    return extension && text.endsWith(extension.repeat(2)) ? text.slice(0, -extension.length) : text;
  });
  const problem = $derived(operations.nameProblem(chosen, folder, current));
  let isDone = false;

  function finish({ save, byKey }: { save: boolean; byKey: boolean }) {
    if (isDone) return;
    isDone = true;
    const path = save && !problem ? absolute(chosen, folder) : undefined;
    if (path) void project.run(() => (current ? operations.rename(current, path) : operations.create(path, isFolder)));
    ondone(path, byKey);
  }

  function onkeydown(event: KeyboardEvent) {
    event.stopPropagation();
    if (event.isComposing || (event.key !== 'Enter' && event.key !== 'Escape')) return;
    event.preventDefault();
    if (event.key === 'Enter' && problem) (event.target as HTMLInputElement).reportValidity();
    else finish({ save: event.key === 'Enter', byKey: true });
  }

  function selectStem(input: HTMLInputElement) {
    const start = input.value.lastIndexOf('/') + 1;
    const dot = input.value.lastIndexOf('.');
    input.focus();
    input.setSelectionRange(start, dot > start ? dot : input.value.length);
  }
</script>

<input
  class="field"
  aria-label={isFolder ? 'Folder name' : 'File name'}
  aria-invalid={typed !== '' && problem !== undefined}
  title={problem}
  spellcheck="false"
  autocapitalize="off"
  bind:value={typed}
  {@attach selectStem}
  {@attach (input) => input.setCustomValidity(problem ? `${problem}.` : '')}
  onblur={() => queueMicrotask(() => finish({ save: true, byKey: false }))}
  {onkeydown}
/>

<style>
  input {
    flex: 1 0 130px;
    align-self: center;
    min-width: 0;
    max-height: 100%;
    padding: 0 4px;
    outline-offset: -2px;
  }

  [aria-invalid='true'] {
    outline-color: var(--failed);
    outline-style: dashed;
    color: var(--failed);
  }
</style>
