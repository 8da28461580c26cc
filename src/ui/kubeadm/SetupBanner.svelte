<!-- What is missing from a control plane that kubeadm has not finished setting up, and how to go on. -->
<script lang="ts">
  import { explainAbsence } from '../../explain/diagnose/control-plane.ts';
  import Banner from '../common/Banner.svelte';
  import { useFeatures } from '../state/features.ts';

  const { connection, terminalRequests } = useFeatures();
  const processes = $derived(connection.processesNow);
  const absence = $derived(explainAbsence(processes));
</script>

{#if absence}
  <Banner label="Cluster setup" icon="info">
    {#if processes.every(({ role, state }) => role === 'node' || state === 'absent')}
      <strong>These machines are not a cluster yet.</strong> Run <code>ssh controlplane</code>, then
      <code>kubeadm init --pod-network-cidr=10.244.0.0/16</code>.
    {:else}
      <strong>The control plane is incomplete.</strong>
      {absence.sentence}
    {/if}
    {#snippet actions()}
      <button type="button" class="btn" onclick={() => terminalRequests.open({ kind: 'node', node: 'controlplane' })}>
        Log in
      </button>
    {/snippet}
  </Banner>
{/if}
