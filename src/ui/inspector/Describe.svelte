<!-- The output of `kubectl describe`, refreshed when the object changes. -->
<script lang="ts">
  import { messageOf } from '../../base/lib/errors.ts';
  import { useFeatures } from '../state/features.ts';

  interface Props {
    kind: string;
    namespace: string | undefined;
    name: string;
    resourceVersion: string | undefined;
  }
  let { kind, namespace, name, resourceVersion }: Props = $props();
  const { commands, connection } = useFeatures();
  let output = $state.raw<{ text: string; ok: boolean } | undefined>();

  $effect(() => {
    void resourceVersion;
    if (!connection.cluster) return;
    let current = true;
    const where = namespace ? ['-n', namespace] : [];
    commands.kubectl(['describe', kind.toLowerCase(), name, ...where], connection.past?.fetch).then(
      ({ stdout, stderr, exitCode }) => {
        if (current) output = { text: stdout || stderr, ok: exitCode === 0 };
      },
      (error: unknown) => {
        if (current) output = { text: messageOf(error), ok: false };
      },
    );
    return () => {
      current = false;
    };
  });
</script>

{#if output}<pre class={['mono', { bad: !output.ok }]} translate="no">{output.text}</pre>{:else}<p class="text-muted">
    Loading…
  </p>{/if}

<style>
  pre {
    font-size: 11.5px;
    line-height: 1.5;
    white-space: pre;
    tab-size: 2;
  }

  .bad {
    color: var(--failed);
    white-space: pre-wrap;
  }
</style>
