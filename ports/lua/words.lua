-- Counts the words of a file and says which are the most frequent: words.lua FILE [COUNT]
local path, most = arg[1], tonumber(arg[2] or 5)
local file, problem = io.open(path or "")
if not file then
  io.stderr:write("words.lua: ", problem, "\n")
  os.exit(1)
end

local counts, words = {}, {}
for line in file:lines() do
  for word in line:lower():gmatch("%a+") do
    if not counts[word] then
      counts[word] = 0
      table.insert(words, word)
    end
    counts[word] = counts[word] + 1
  end
end
table.sort(words, function(a, b)
  return counts[a] > counts[b] or counts[a] == counts[b] and a < b
end)
for place = 1, math.min(most, #words) do
  print(counts[words[place]], words[place])
end
