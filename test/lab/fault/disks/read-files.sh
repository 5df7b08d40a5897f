# read-files.sh NAME: prints what is left of the files from write-files.sh.
cd /data/$1
echo "synced=$(cat synced) overwritten=$(cat overwritten) replaced=$(cat replaced) unsynced=$(cat unsynced 2>/dev/null | wc -c)"
