<!-- A script or its output, as plain text that can be expanded. -->
<script lang="ts">
  let { label, text, open = false }: { label: string; text: string; open?: boolean } = $props();
</script>

<details {open}>
  <summary>{label}</summary>
  <pre>{text}</pre>
</details>

<style>
  summary {
    padding-block: 3px;
    color: var(--accent);
    cursor: pointer;
  }

  pre {
    margin-bottom: 6px;
    padding: 8px 10px;
    border-radius: var(--r-s);
    background: var(--sunken);
    color: var(--ink);
    font-size: var(--t-s);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
