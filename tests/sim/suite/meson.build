project('suite', 'c')
unit = executable('unit', 'unit.c', dependencies: dependency('threads'))
data = meson.current_source_dir() / 'data'
test('Fails.Status', unit, args: 'race', timeout: 0)
test('Fails.Tap', unit, args: 'tap', protocol: 'tap', timeout: 0)
test('Passes.Path', unit, args: ['read', files('data/fruit.txt')], timeout: 0)
test('Passes.Variable', unit, args: 'variable', workdir: data, env: ['FRUIT=fruit.txt'], timeout: 0)
test('Passes.ShouldFail', unit, args: ['say', '1'], should_fail: true, timeout: 0)
test('Skips.Status', unit, args: ['say', '77'], timeout: 0)
