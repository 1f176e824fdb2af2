# Backups of a cluster, and new clusters from them.
target_sources(raftd-parts PRIVATE
  backup_file.cc node_client.cc restore.cc save.cc source.cc ../node/backups.cc)

if(TARGET raftd-test)
  target_sources(raftd-test PRIVATE backup_file_test.cc restore_test.cc ../node/backups_test.cc)
endif()
