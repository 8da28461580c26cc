<!-- The banners of a course's site: work from other sites, and the creation of the course's objects. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { siteCourse } from '../../cluster/browser/site.ts';
  import { counted } from '../common/counted.ts';
  import Icon from '../common/Icon.svelte';
  import { courseObjectsOf } from '../learn/session/course-objects.svelte.ts';
  import OtherSiteBanner from '../sandboxes/OtherSiteBanner.svelte';
  import { useFeatures } from '../state/features.ts';
  import PageHint from './PageHint.svelte';

  const features = useFeatures();
  let objects = $state.raw<ReturnType<typeof courseObjectsOf>>();

  $effect(() => {
    const { cluster } = features.connection;
    objects = siteCourse && cluster && untrack(() => courseObjectsOf(features, cluster));
  });
</script>

<OtherSiteBanner />
{#if objects?.failures.length}
  <div class="sized banner failed" role="alert">
    <Icon name="warning" />
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="causes scroll" tabindex="0">
      <strong>{counted(objects.failures.length, 'object')} of the course could not be created.</strong>
      If this persists, tell your teacher.
      <ul translate="no">
        {#each objects.failures as failure (failure)}<li>{failure}</li>{/each}
      </ul>
    </div>
    <button type="button" class="btn" onclick={() => objects?.create()}>Try again</button>
    <button
      type="button"
      class="icon-btn"
      aria-label="Dismiss this warning"
      title="Dismiss"
      onclick={() => (objects = undefined)}
    >
      <Icon name="close" size={14} />
    </button>
  </div>
{:else if objects?.isCreating}
  <PageHint text="Creating the course's objects…" />
{/if}

<style>
  .failed {
    background: var(--failed-soft);
  }

  .causes {
    flex: 1;
    min-width: 0;
    max-height: 22dvh;
    overflow-wrap: anywhere;
  }

  ul {
    padding-left: 16px;
    list-style: disc;
  }

  @media (max-width: 520px) {
    .causes {
      flex-basis: 80%;
    }
  }
</style>
