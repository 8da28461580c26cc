<!-- Compacts etcd's history, after showing what will be lost. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { messageOf } from '../../../base/lib/errors.ts';
  import type { EtcdApi } from '../../../cluster/etcd-api.ts';
  import { counted } from '../../common/counted.ts';
  import Dialog from '../../common/Dialog.svelte';
  import { rewindOf } from '../../rewind/rewind.svelte.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { KeyspaceSnapshot } from './keyspace.ts';
  import RevisionAxis from './RevisionAxis.svelte';
  import { write } from './requests.ts';

  let { api, snapshot, onclose }: { api: EtcdApi; snapshot: KeyspaceSnapshot; onclose: () => void } = $props();
  const features = useFeatures();
  const { clock, connection } = features;
  const rewind = rewindOf(features);
  let dialog = $state<Dialog>();
  let input = $state(untrack(() => snapshot.revision));
  let isBusy = $state(false);
  let error = $state('');
  const oldest = $derived(Math.max(1, snapshot.compactRevision));
  const revision = $derived(Math.max(oldest, Math.min(Math.floor(input), snapshot.currentRevision)));
  const lostBookmarks = $derived(
    rewind.marks.filter(
      ({ kind, time }) => kind === 'bookmark' && (rewind.history.at(time)?.revision ?? revision) < revision,
    ),
  );
  const including = $derived(
    lostBookmarks.length > 0 ? `, including ${counted(lostBookmarks.length, 'bookmark')}` : '',
  );

  async function compact(event: SubmitEvent) {
    event.preventDefault();
    const request = { revision };
    isBusy = true;
    error = await write((signal) => api.compact(request, signal)).then(() => '', messageOf);
    isBusy = false;
    if (error) return;
    rewind.history.prune(clock.instant, request.revision);
    if (connection.past && connection.past.revision < request.revision) rewind.now();
    dialog?.close();
  }
</script>

<Dialog title="Compact etcd's history" {onclose} bind:this={dialog}>
  <form onsubmit={compact}>
    <label>
      Oldest revision to keep <input
        class="field"
        type="number"
        required
        min={oldest + 1}
        max={snapshot.currentRevision}
        bind:value={input}
      />
    </label>
    <RevisionAxis snapshot={{ ...snapshot, compactRevision: revision }} />
    <p>
      Every key keeps its current value. All members discard <b>{counted(revision - oldest, 'revision')}</b>, which
      cannot be undone:
    </p>
    <ul>
      <li>Versions that were overwritten or deleted up to revision {revision} are lost.</li>
      <li>You can no longer rewind to, replay or fork an earlier state{including}.</li>
      <li>
        etcd rejects reads and watches from earlier revisions. API clients then get <b>410 Gone</b> and must list again, unless
        the API server's watch cache can serve them.
      </li>
      {#if connection.usesExternalEtcd}
        <li>
          <b>This is your external etcd. The keys of other programs lose their history too.</b>
        </li>
      {/if}
    </ul>
    <p>A real API server compacts every five minutes by default. Drydock retains up to an hour.</p>
    {#if error}<p role="alert">{error}</p>{/if}
    <footer>
      <button type="button" class="btn" onclick={() => dialog?.close()}>{isBusy ? 'Close' : 'Cancel'}</button>
      <button type="submit" class="btn danger" disabled={isBusy}>{isBusy ? 'Waiting for a quorum…' : 'Compact'}</button>
    </footer>
  </form>
</Dialog>

<style>
  form {
    container: keys / inline-size;
    display: grid;
    gap: 10px;
  }

  input {
    width: 110px;
    margin-left: 6px;
  }

  ul {
    padding-left: 18px;
    list-style: disc;
  }

  footer {
    display: flex;
    justify-content: flex-end;
    gap: 8px;
  }

  [role='alert'] {
    color: var(--failed);
  }
</style>
