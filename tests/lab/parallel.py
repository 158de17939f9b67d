"""Seeds of an oracle that share a cluster, side by side."""
import multiprocessing


def side_by_side(function, calls, at_once):
    """The results of `function` for each tuple of arguments, from forked processes."""
    with multiprocessing.get_context("fork").Pool(at_once) as pool:
        results = pool.starmap(function, calls, 1)
        # Leaving the block sends SIGTERM, which an idle process can miss with conftest's handler; it is then awaited for ever.
        pool.close()
        pool.join()
        return results
