<!-- Reports that an API server's encryption configuration cannot read a stored object. -->
<script lang="ts">
  import { manualUrl } from '../../base/lib/manual.ts';
  import Banner from '../common/Banner.svelte';
  import { useFeatures } from '../state/features.ts';
  import { repeat } from '../state/page-time.ts';

  const { connection } = useFeatures();
  const pollIntervalMs = 3000;
  let failure = $state<{ node: string | undefined; message: string }>();

  async function findFailure() {
    for (const { name, role, state } of connection.processesNow) {
      if (role !== 'kube-apiserver' || state !== 'running') continue;
      const inspection = await connection.cluster?.inspect(name).catch(() => undefined);
      const message = (inspection as { decryptionFailure?: string } | undefined)?.decryptionFailure;
      if (message) return { node: connection.nodeOf(name), message };
    }
    return undefined;
  }

  $effect(() => repeat(pollIntervalMs, async () => (failure = await findFailure())));
</script>

{#if failure}
  <Banner icon="warning" warns>
    <strong>
      The encryption configuration on <span translate="no">{failure.node}</span> cannot read some objects:
    </strong>
    <span translate="no">{failure.message}</span>. Put the missing key or provider back, and restart the API server.
    {#snippet actions()}
      <a
        class="btn"
        href={manualUrl('administration/encryption.md#when-a-key-is-missing')}
        target="_blank"
        rel="noopener"
      >
        Help
      </a>
    {/snippet}
  </Banner>
{/if}
