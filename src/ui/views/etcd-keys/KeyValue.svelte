<!-- A version's differences from the previous one, and its value. A Secret stays hidden until it is revealed. -->
<script lang="ts">
  import { bytesOfBinary } from '../../../base/lib/encoding/bytes.ts';
  import { formatValue } from '../../../base/lib/field-changes.ts';
  import { counted } from '../../common/counted.ts';
  import { download } from '../../common/download.ts';
  import YamlView from '../../common/yaml/YamlView.svelte';
  import type { KeyVersion } from './history.ts';
  import { confidentialContent } from './registry-keys.ts';
  import { encryptionOf, maxShownBytes, parseObject, printable, rawText, secretData, valueChanges } from './values.ts';

  let { version, previous }: { version: KeyVersion; previous: KeyVersion | undefined } = $props();
  const maxRows = 50;
  const maxLength = 300;
  const { key, value = '' } = $derived(version);
  const object = $derived(value.length <= maxShownBytes ? parseObject(value) : undefined);
  const encryption = $derived(encryptionOf(value));
  const confidential = $derived(encryption ? undefined : confidentialContent(key));
  let revealed = $state(false);
  let raw = $state(false);
  const sizeNote = $derived.by(() => {
    if (object && !raw) return ' of JSON, shown as YAML';
    return value.length > maxShownBytes ? `, first ${maxShownBytes / 1024} KiB shown` : '';
  });
</script>

{#if encryption}
  <p>
    This value is <b>encrypted</b>. Its prefix, <code translate="no">{encryption.prefix}</code>, names the provider {encryption.provider}
    and the key {encryption.key}. etcd stores only the ciphertext.
  </p>
{:else if confidential}
  <p class="secret">
    <span>
      This {confidential} is <b>not encrypted</b>. Anyone with access to etcd or its backups can read it, whatever RBAC
      allows.
    </span>
    <button type="button" class="btn" onclick={() => (revealed = !revealed)}>{revealed ? 'Hide' : 'Reveal'}</button>
  </p>
{/if}
{#if revealed && confidential === 'Secret'}
  <p class="label">Data, decoded from base64</p>
  <ul class="mono" translate="no">
    {#each secretData(value).slice(0, maxRows) as [name, text] (name)}
      <li>
        {name}: <b>{formatValue(text, maxLength)}</b>
      </li>
    {/each}
  </ul>
{/if}
{#if revealed || !confidential}
  {#if previous?.version && !encryption && !encryptionOf(previous.value ?? '')}
    {const changes = $derived(valueChanges(previous.value ?? '', value))}
    <p class="label">Changes from version {previous.version}</p>
    <ul class="mono" aria-label="Changes">
      {#each changes.slice(0, maxRows) as { path, before, after }, index (index)}
        <li translate="no">
          {path}: <del>{formatValue(before, maxLength)}</del> → <ins>{formatValue(after, maxLength)}</ins>
        </li>
      {:else}
        <li>
          {(previous.value ?? '') === value ? 'None.' : 'Only ordering, timestamps, generations or managedFields.'}
        </li>
      {/each}
      {#if changes.length > maxRows}<li>and {changes.length - maxRows} more</li>{/if}
    </ul>
  {/if}
  <div class="tools">
    <span class="label">Value: {counted(value.length, 'byte')}{sizeNote}</span>
    {#if object}<label><input type="checkbox" bind:checked={raw} />Raw</label>{/if}
    <button
      type="button"
      class="btn quiet"
      onclick={() => download(printable(key), bytesOfBinary(value), 'application/octet-stream')}
    >
      Download
    </button>
  </div>
  {#if object && !raw}
    <div class="yaml"><YamlView value={object} /></div>
  {:else}
    <pre class="mono" translate="no">{rawText(value)}</pre>
  {/if}
{/if}

<style>
  p {
    margin-top: 4px;
  }

  .secret,
  .tools,
  label {
    display: flex;
    align-items: center;
    gap: 6px;
  }

  span {
    flex: 1;
  }

  label {
    min-height: 24px;
  }

  .secret {
    padding: 4px 8px;
    border-radius: var(--r-s);
    background: var(--waiting-soft);
  }

  .tools {
    margin-top: 6px;
    border-top: 1px solid var(--line);
  }

  li,
  pre {
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  del,
  ins {
    padding: 0 3px;
    background: var(--failed-soft);
    text-decoration: none;
  }

  ins {
    background: var(--ready-soft);
    font-weight: 650;
  }

  .yaml :global(.bar) {
    float: right;
    margin: 0;
  }
</style>
