# write-files.sh NAME: creates /data/NAME. The order matters, because each fsync also commits the journal.
set -eu
mkdir /data/$1
cd /data/$1
echo old >overwritten
echo old >replaced
sync overwritten replaced
echo new >replacement
echo data >synced
sync replacement synced .
mv replacement replaced
echo new | dd of=overwritten conv=notrunc status=none
head -c 1048576 /dev/zero >unsynced
