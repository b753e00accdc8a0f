# A lagging watcher needs history. If a compaction removes it, the watch is canceled with the revision from which a new
# watch can start; events sent before that are still delivered.
# Source: etcd API, WatchResponse.compact_revision.
world buffer=1 batch=1 chunk=1 window=1
client c1
client c2
quiet
put c1 a 1
put c1 a 2
put c1 a 3
put c1 a 4
put c1 a 5
put c1 a 6
put c1 a 7
loud

watch c2 w1 a from=2 held
take w1
compact c1 rev=8
take w1 n=9

# A watch can start at the compacted revision, whose value is kept.
watch c2 w2 a from=8
# A watch can't start below it.
watch c2 w3 a from=7
get c2 a rev=7
get c2 a rev=8
compact c1 rev=8
compact c1 rev=99
