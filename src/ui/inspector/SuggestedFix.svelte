<!-- A suggested fix, with a button to run its command or start a process. -->
<script lang="ts">
  import type { Fix } from '../../explain/diagnose/diagnose.ts';
  import Icon from '../common/Icon.svelte';
  import GlossaryProse from '../glossary/GlossaryProse.svelte';
  import { useWorkspace } from '../state/workspace.svelte.ts';

  let { fix }: { fix: Fix } = $props();
  const page = useWorkspace();
  let said = $state.raw<{ command: string; text: string; failed: boolean } | undefined>();

  async function run(command: string) {
    said = { command, text: '…', failed: false };
    const args = command.replace(/^kubectl /, '');
    const { stdout, stderr, exitCode } = await (args === command ? page.script(command) : page.kubectl(args));
    said = { command, text: (stdout + stderr).trim() || 'Done.', failed: exitCode !== 0 };
  }
</script>

<p class="fix"><GlossaryProse text={fix.text} /></p>
{#if fix.start}
  {@const process = fix.start}
  <button type="button" class="btn" disabled={page.readOnly} onclick={() => page.cluster?.faults.start(process)}><Icon name="play" size={14} />Start {process}</button>
{/if}
{#if fix.command}
  {@const command = fix.command}
  <div class="command">
    <code>{command}</code>
    <button type="button" class="btn" disabled={page.readOnly} onclick={() => run(command)}>Run</button>
  </div>
  {#if said?.command === command}<pre class:failed={said.failed} role="status">{said.text}</pre>{/if}
{/if}

<style>
  .fix {
    margin: 6px 0;
    color: var(--ink-2);
  }

  .command {
    display: flex;
    align-items: center;
    gap: 8px;
  }

  code {
    flex: 1;
    min-width: 0;
    font-size: var(--t-s);
    overflow-wrap: anywhere;
  }

  pre {
    max-height: 160px;
    margin-top: 6px;
    overflow: auto;
    font-size: var(--t-s);
    white-space: pre-wrap;
  }

  .failed {
    color: var(--failed);
  }
</style>
