<!-- YAML with syntax highlighting, for use inside a pre element. -->
<script lang="ts">
  import { highlightYaml } from './highlight-yaml.ts';

  let { text }: { text: string } = $props();
</script>

{#each highlightYaml(text) as token, i (i)}<span class={token.kind}>{token.text}</span>{/each}

<style>
  .key {
    color: var(--yaml-key);
  }

  .string {
    color: var(--yaml-string);
  }

  .number {
    color: var(--yaml-number);
  }

  .comment {
    color: var(--yaml-comment);
  }
</style>
